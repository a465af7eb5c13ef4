using System.Collections;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Blocks.Nbd;
using Holdfast.Linux.Processes;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>A command's connection to a helper VM. The command serves the disks while it is connected.</summary>
internal sealed class HelperVmClient : IImageHelper
{
    private const string IdleVariable = "HOLDFAST_INSIDE_IDLE";

    private static readonly TimeSpan DefaultIdleLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(10);
    private static readonly string[] PassedVariables =
    [
        "PATH",
        "TMPDIR",
        "TZ",
        "XDG_RUNTIME_DIR",
        "DOTNET_",
        "LIBGUESTFS_",
        "SUPERMIN_",
    ];

    private readonly SocketDirectory _sockets = SocketDirectory.Create();
    private readonly List<NbdServer> _servers = [];
    private readonly TimeProvider _time;
    private Socket? _connection;
    private HelperClient? _client;
    private ChildProcess? _private;

    private HelperVmClient(TimeProvider time) => _time = time;

    public HelperClient Client => _client!;

    /// <summary>Connects to the helper that has these disks open, or starts one.</summary>
    /// <exception cref="HoldfastException"><c>inside.helper-failed</c>.</exception>
    public static async Task<HelperVmClient> ConnectAsync(
        IReadOnlyList<OpenedDisk> disks,
        IReadOnlyList<byte[]> keys,
        bool isShared,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var idleLimit = isShared ? ReadIdleLimit() : TimeSpan.Zero;
        var client = new HelperVmClient(time);
        try
        {
            foreach (var (index, disk) in disks.Index())
                client._servers.Add(new(client._sockets.PathOf($"disk-{index}"), disk.Device));
            var description = new HelperVmDisks(
                [.. client._servers.Select(server => server.Path)],
                [.. disks.Select(disk => disk.SectorSize)],
                keys
            );
            var open = new HelperRequest(
                HelperOperation.Open,
                "",
                Argument: JsonSerializer.Serialize(description, BlockJson.Default.HelperVmDisks)
            );
            var name = idleLimit > TimeSpan.Zero ? NameOf(disks, keys) : "private";
            var running = idleLimit > TimeSpan.Zero ? SocketDirectory.Find(name).FirstOrDefault() : null;
            if (running is null || !await client.TryOpenAsync(running, open, cancellationToken))
                await client.OpenAsync(
                    await client.StartAsync(name, idleLimit, cancellationToken),
                    open,
                    cancellationToken
                );
            return client;
        }
        catch (Exception error)
        {
            await client.DisposeAsync();
            if (error is not (IOException or SocketException))
                throw;
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "inside.helper-failed",
                $"The helper VM did not start: {error.Message.TrimEnd('.')}.",
                "Check that 'guestfish --ro -a /dev/null run' works. For an image that you trust, use --host-mount.",
                error
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        Disconnect();
        foreach (var server in _servers)
            await server.DisposeAsync();
        _sockets.Dispose();
        if (_private is { } helper)
        {
            await helper.WaitOrKillAsync(ExitLimit, _time);
            helper.Dispose();
        }
    }

    private static TimeSpan ReadIdleLimit() =>
        Environment.GetEnvironmentVariable(IdleVariable) switch
        {
            null or "" => DefaultIdleLimit,
            "0" => TimeSpan.Zero,
            var text when Durations.TryParse(text, out var limit) && limit <= TimeSpan.FromDays(1) => limit,
            var text => throw new HoldfastException(
                ErrorKind.Invalid,
                "usage.invalid",
                $"{IdleVariable} is '{text}'; it must be 0 or a duration of at most a day, such as 5m."
            ),
        };

    // Only a command that can read the same content, and has the same keys, finds this name.
    private static string NameOf(IReadOnlyList<OpenedDisk> disks, IReadOnlyList<byte[]> keys)
    {
        string[] parts =
        [
            $"{typeof(HelperVmClient).Module.ModuleVersionId}",
            .. disks.Select(disk => $"{disk.Identity} {disk.SectorSize}"),
            .. keys.Select(key => Convert.ToHexString(key)),
        ];
        return HelperVmServer.SharedPrefix
            + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))))[..32];
    }

    /// <returns>The path of its socket.</returns>
    private async Task<string> StartAsync(string name, TimeSpan idleLimit, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            ImageHelper.Command,
            $"{ImageHelper.ProtocolVersion}",
            "--vm",
            name,
            "--idle",
            $"{(int)idleLimit.TotalSeconds}",
        ];
        var spec = new ProcessSpec(Environment.ProcessPath!, arguments)
        {
            WorkingDirectory = "/",
            InheritEnvironment = false,
            Environment = Environment
                .GetEnvironmentVariables()
                .Cast<DictionaryEntry>()
                .Where(entry =>
                    PassedVariables.Any(prefix => $"{entry.Key}".StartsWith(prefix, StringComparison.Ordinal))
                )
                .ToDictionary(entry => $"{entry.Key}", entry => (string?)entry.Value),
        };

        // A command that times out is killed with its descendants. A shared helper must not be one of them, or a slow
        // start would begin anew at each retry.
        if (idleLimit > TimeSpan.Zero)
            spec = spec with { Program = "setsid", Arguments = ["--fork", spec.Program, .. arguments] };
        var helper = ChildProcess.Start(spec);
        _private = idleLimit > TimeSpan.Zero ? null : helper;
        return await helper.StandardOutput.ReadLineAsync(cancellationToken)
            ?? throw new IOException((await helper.StandardError.ReadToEndAsync(cancellationToken)).Trim());
    }

    private async Task<bool> TryOpenAsync(string path, HelperRequest open, CancellationToken cancellationToken)
    {
        try
        {
            await OpenAsync(path, open, cancellationToken);
            return true;
        }
        catch (Exception error) when (error is SocketException or HelperException or HoldfastException)
        {
            Disconnect(); // It has just ended, or was killed.
            return false;
        }
    }

    private async Task OpenAsync(string path, HelperRequest open, CancellationToken cancellationToken)
    {
        _connection = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        _connection.Connect(new UnixDomainSocketEndPoint(path));
        var stream = new NetworkStream(_connection);
        _client = new(stream, stream);
        await _client.SendAsync(open, cancellationToken);
    }

    private void Disconnect()
    {
        _connection?.Dispose();
        _client?.Dispose();
    }
}
