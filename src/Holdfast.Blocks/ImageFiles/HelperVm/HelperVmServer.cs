using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Linux.Processes;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>What a command tells a helper VM first.</summary>
/// <param name="Sockets">Where the command serves each disk over NBD.</param>
internal sealed record HelperVmDisks(string[] Sockets, int[] SectorSizes, IReadOnlyList<byte[]> Keys);

/// <summary>The process that owns a helper VM. It ends when no command has used it for a while.</summary>
public sealed class HelperVmServer : IDisposable
{
    internal const string SharedPrefix = "helper-";

    private const int MaxShared = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FirstCommandLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(5);

    private readonly SocketDirectory _sockets = SocketDirectory.Create();
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly SemaphoreSlim _turn = new(1);
    private readonly DiskSources _sources = new();
    private readonly List<NbdServer> _disks = [];
    private readonly TimeProvider _time;
    private readonly string _path;
    private ScratchDirectory? _scratch;
    private Appliance? _vm;
    private ApplianceFiles? _files;
    private int _commands;
    private long _lastUse;
    private volatile bool _wasUsed;

    public HelperVmServer(string name, TimeProvider time)
    {
        (_time, _path, _lastUse) = (time, _sockets.PathOf(name), time.GetTimestamp());
        // Each VM takes memory, so the oldest make room.
        foreach (
            var old in SocketDirectory
                .Find(SharedPrefix + "*")
                .Skip(MaxShared - 1)
                .Where(_ => name.StartsWith(SharedPrefix, StringComparison.Ordinal))
        )
            File.Delete(old);
        _listener.Bind(new UnixDomainSocketEndPoint(_path));
        _listener.Listen();
    }

    public string SocketPath => _path;

    /// <summary>Serves until it has been idle for this long, or is idle and its socket was removed.</summary>
    public async Task RunAsync(TimeSpan idleLimit, CancellationToken cancellationToken)
    {
        _ = AcceptAsync();
        while (!cancellationToken.IsCancellationRequested && !IsDone())
            await Task.Delay(PollInterval, _time, CancellationToken.None);
        Retire();

        // A call that hangs in the VM returns once qemu is gone.
        ProcessFiles.KillChildren();
        foreach (var disk in _disks)
            await disk.DisposeAsync();
        if (await _turn.WaitAsync(ExitLimit, CancellationToken.None))
            _vm?.Dispose();

        bool IsDone() =>
            Volatile.Read(ref _commands) == 0
            && (
                !File.Exists(_path)
                || _time.GetElapsedTime(Volatile.Read(ref _lastUse)) >= (_wasUsed ? idleLimit : FirstCommandLimit)
            );
    }

    public void Dispose()
    {
        _listener.Dispose();
        _sockets.Dispose();
        _scratch?.Dispose();
    }

    private static Task<T> OnOwnThread<T>(Func<T> call) =>
        Task.Factory.StartNew(call, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Keeps new commands away. A file system that has seen an I/O error may remember it.</summary>
    private void Retire() => File.Delete(_path);

    private async Task AcceptAsync()
    {
        while (true)
        {
            var connection = await _listener.AcceptAsync();
            Interlocked.Increment(ref _commands);
            _ = ServeAsync(connection);
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        connection.SendBufferSize = NbdServer.SocketBufferBytes;
        await using var stream = new NetworkStream(connection, ownsSocket: true);
        using var reader = new BinaryReader(stream);
        List<NbdClient> clients = [];
        NbdClient[] source = [];
        try
        {
            for (var next = OnOwnThread(() => HelperRequest.ReadFrom(reader)); ; )
            {
                var request = await next;
                next = OnOwnThread(() => HelperRequest.ReadFrom(reader));
                var disks =
                    request.Operation == HelperOperation.Open
                        ? JsonSerializer.Deserialize(request.Argument, BlockJson.Default.HelperVmDisks)
                        : null;
                foreach (var socket in disks?.Sockets ?? [])
                    clients.Add(await NbdClient.ConnectAsync(socket, "", default));
                source = disks is null ? source : [.. clients];
                var answering = AnswerAsync(source, () =>
                    disks is null ? _files!.Answer(request) : Start(disks, source)
                );

                // The command has left. A start is worth finishing, but any other request may be what hangs.
                if (await Task.WhenAny(answering, next) != answering)
                {
                    if (disks is null)
                        Retire();
                    return;
                }

                var (succeeded, reply) = await answering;
                await stream.WriteAsync((byte[])[Convert.ToByte(succeeded), .. BitConverter.GetBytes(reply.Length)]);
                await stream.WriteAsync(reply);
            }
        }
        catch (Exception error)
        {
            // The end of the connection is the answer. It is the usual one, unless the VM has failed.
            if (error is not IOException)
                Retire();
        }
        finally
        {
            _sources.Remove(source);
            foreach (var client in clients)
                await client.DisposeAsync();
            Volatile.Write(ref _lastUse, _time.GetTimestamp());
            _wasUsed = true;
            Interlocked.Decrement(ref _commands);
        }
    }

    private async Task<(bool Succeeded, byte[] Reply)> AnswerAsync(NbdClient[] source, Func<byte[]> answer)
    {
        // A start that another command left may be waiting for data.
        _sources.Prefer(source);
        await _turn.WaitAsync();
        try
        {
            _sources.Prefer(source);
            return (true, await OnOwnThread(answer));
        }
        catch (IOException error) when (_files is null || _vm!.IsRunning)
        {
            if (_files is null)
                Retire();
            return (false, Encoding.UTF8.GetBytes(error.Message));
        }
        catch (IOException error)
        {
            throw new InvalidOperationException("The VM has ended.", error);
        }
        finally
        {
            _turn.Release();
        }
    }

    private byte[] Start(HelperVmDisks disks, NbdClient[] source)
    {
        if (_vm is not null)
        {
            if (_files is null)
                throw new HelperException("an earlier start has failed");
            _vm.List("/"); // If qemu has ended, the command must learn it now, while it can start another.
            return [];
        }

        _vm = new();
        _scratch = ScratchDirectory.CreateUnique(
            Environment.GetEnvironmentVariable("TMPDIR") ?? "/var/tmp",
            "holdfast-helper-"
        );
        foreach (var (index, client) in source.Index())
            _disks.Add(new(_sockets.PathOf($"disk-{index}"), new RelayDisk(_sources, index, client.Length, Retire)));
        _vm.Launch(_disks.Select(disk => disk.Path).Zip(disks.SectorSizes), disks.Keys.Count > 0, _scratch.Path);
        _files = new(_vm, source.Length, disks.Keys);
        return [];
    }
}
