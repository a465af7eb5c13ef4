using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Threading.Channels;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>What a volume's server and mount both have: the agent's configuration, the node's key and a log.</summary>
internal sealed class VolumeWorker(VolumeFiles files, string directory, string epoch, WorkerEnvironment environment)
    : IDisposable
{
    private static readonly TimeSpan RereadInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (DateTime Written, PinnedTls Tls)? _identity;

    public VolumeFiles Files => files;

    public string Directory => directory;

    public string Epoch => epoch;

    public TimeProvider Time => environment.Time;

    /// <summary>Returns the first suitable configuration. If the current one is, no watcher delays the start.</summary>
    public async Task<VolumeConfig> WaitForConfigAsync(Func<VolumeConfig, bool> isSuitable, CancellationToken stop) =>
        ReadConfig() is { } json && Parse(json) is var config && isSuitable(config)
            ? config
            : await FollowConfigAsync(stop).FirstAsync(isSuitable, stop);

    /// <summary>Returns the configuration now and after each change, until cancelled.</summary>
    public async IAsyncEnumerable<VolumeConfig> FollowConfigAsync(
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var changes = Channel.CreateBounded<bool>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
        );
        using var watcher = new FileSystemWatcher(files.Directory, Path.GetFileName(files.Config));
        watcher.Renamed += (_, _) => changes.Writer.TryWrite(true);
        watcher.Created += (_, _) => changes.Writer.TryWrite(true);
        watcher.EnableRaisingEvents = true;
        using var timer = Time.CreateTimer(_ => changes.Writer.TryWrite(true), null, RereadInterval, RereadInterval);
        for (byte[] last = []; ; await changes.Reader.ReadAsync(cancellationToken))
        {
            var json = ReadConfig() ?? last;
            if (!json.AsSpan().SequenceEqual(last))
                yield return Parse(last = json);
        }
    }

    /// <summary>TLS with the node's certificate, which is read again after a renewal.</summary>
    public PinnedTls TlsOf(VolumeConfig config)
    {
        var file = config.CertificateFile ?? throw new IOException("This node has no certificate.");
        var written = File.GetLastWriteTimeUtc(file);
        lock (_gate)
        {
            // The previous one is left to the collector, because a handshake may still use it.
            if (_identity?.Written != written)
                _identity = (written, new(X509Certificate2.CreateFromPemFile(file, config.KeyFile)));
            return _identity.Value.Tls;
        }
    }

    public void Log(string message) => WriteLine($"{Time.GetUtcNow():yyyy-MM-dd HH:mm:ss.fff} {message}");

    /// <summary>Logs a line that the agent shows as the reason for a slow start.</summary>
    public void Warn(string message) => WriteLine($"warning: {message}");

    public void MarkReady(string worker) => File.WriteAllBytes(files.ReadyMarker(worker), []);

    public void Dispose() => _identity?.Tls.Dispose();

    private static VolumeConfig Parse(byte[] json) =>
        JsonSerializer.Deserialize(json, VolumeConfigJson.Default.VolumeConfig)
            is { Version: VolumeConfig.CurrentVersion } config
            ? config
            : throw new IOException("The agent wrote a volume configuration that this version cannot read.");

    private byte[]? ReadConfig() => File.Exists(files.Config) ? File.ReadAllBytes(files.Config) : null;

    private void WriteLine(string line)
    {
        lock (_gate)
        {
            environment.Error.WriteLine(line);
            environment.Error.Flush();
        }
    }
}
