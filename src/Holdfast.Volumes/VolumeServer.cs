using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes;

/// <summary>Exports a directory on ext4 or XFS to <see cref="VolumeClient"/>s. Nothing else may write to it.</summary>
public sealed class VolumeServer : IAsyncDisposable
{
    /// <summary>
    /// The server's directory in the exported one. Clients do not see it, and backups should exclude it.
    /// </summary>
    public const string StateDirectory = ".holdfast-volume";

    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SlowRecall = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CleaningInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly WorkerPool _workers;
    private readonly Lock _lock = new();
    private readonly string _directory;
    private readonly VolumeServerOptions _options;
    private readonly Export _export;
    private readonly SessionManager _sessions;
    private readonly Task _background;
    private Task? _closing;
    private string[] _silentNodes = [];

    private VolumeServer(string directory, VolumeServerOptions options, Export export, WorkerPool workers)
    {
        (_directory, _options, _export, _workers) = (directory, options, export, workers);
        _sessions = new(directory, export, _workers, options);
        _background = Task.WhenAll(
            RunInBackgroundAsync(() => _sessions.RecoverAsync(_stopping.Token)),
            RunInBackgroundAsync(() => RepeatAsync(CleaningInterval, Clean)),
            RunInBackgroundAsync(() => RepeatAsync(options.CheckpointInterval, export.Data.Checkpoint))
        );
    }

    /// <summary>Gets a task that completes if the disk fails. The server has then dropped its clients.</summary>
    public Task<Exception> Failed => _sessions.Failed;

    public VolumeServerStatus Status =>
        new(
            !_sessions.Recovered.IsCompleted,
            NodesWhere(session => session.IsAwaited),
            NodesWhere(session => session.Connection is { IsClosed: false }),
            _export.MaintenanceNode
        );

    /// <summary>Takes over a directory. It needs root, and the previous server must be fenced.</summary>
    /// <exception cref="HoldfastException">The directory cannot be exported.</exception>
    public static VolumeServer Start(string directory, VolumeServerOptions options)
    {
        Export? export = null;
        var workers = new WorkerPool();
        try
        {
            return new(directory, options, export = new(directory, options, workers), workers);
        }
        catch (Exception error) when (error is FuseException or DiskFailedException or InvalidDataException)
        {
            export?.Dispose();
            throw error is InvalidDataException
                ? ServerErrors.UnknownState(directory)
                : ServerErrors.CannotExport(directory, error.Message);
        }
    }

    /// <summary>Serves one connection until it ends, and disposes the stream. It does not throw.</summary>
    /// <param name="client">The peer, which the caller has authenticated.</param>
    public async Task ServeAsync(Stream stream, VolumeMember client)
    {
        try
        {
            using var timeout = new CancellationTokenSource(HelloTimeout, _options.Time);
            using var handshake = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
            var hello = await ReceiveHelloAsync(stream, handshake.Token);
            if (await _sessions.AdmitAsync(hello, client, stream) is not var (welcome, connection))
                return;
            if (connection is null)
                await Handshake.SendAsync(stream, welcome, handshake.Token);
            else
                await connection.RunAsync(welcome, handshake.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The client reconnects, or its lease ends.
        }
        catch (Exception error)
        {
            _options.Log($"The connection of {client.Node} was closed: {error.Message}");
        }
        finally
        {
            await stream.CloseQuietlyAsync();
        }
    }

    /// <summary>
    /// Sets the nodes whose leases have not ended. Afterwards no other node can write or holds a lock.
    /// </summary>
    /// <param name="fenceRevision">See <see cref="VolumeServerOptions.FenceRevision"/>.</param>
    public Task SetMembersAsync(IReadOnlyCollection<VolumeMember> members, long fenceRevision = 0) =>
        _sessions.SetMembersAsync([.. members], fenceRevision);

    /// <summary>Turns <see cref="VolumeServerOptions.HasFormat3"/> on for good.</summary>
    public Task EnableFormat3Async() => _sessions.EnableFormat3Async();

    /// <summary>
    /// Restricts access to one node, or with null to none. Afterwards no request of another is running.
    /// </summary>
    public Task SetMaintenanceAsync(string? node) => _sessions.SetMaintenanceAsync(node);

    /// <summary>Syncs and closes everything for a planned move, so that clients have nothing to replay.</summary>
    /// <exception cref="HoldfastException">The sync failed. The server is stopped, and clients will replay.</exception>
    public Task StopAsync() => CloseOnce(sync: true);

    /// <summary>Closes everything without a sync, as a crash would.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAny(CloseOnce(sync: false));

    private static async Task<Hello> ReceiveHelloAsync(Stream stream, CancellationToken cancellation)
    {
        try
        {
            return await Handshake.ReceiveAsync<Hello>(stream, cancellation);
        }
        catch (InvalidDataException)
        {
            await Handshake.SendAsync(stream, default(Welcome), cancellation); // It tells the client this version.
            throw;
        }
    }

    private string[] NodesWhere(Func<Session, bool> condition) =>
        [.. _sessions.All.Where(condition).Select(session => session.Member.Node).Order(StringComparer.Ordinal)];

    private Task CloseOnce(bool sync)
    {
        lock (_lock)
            return _closing ??= Task.Run(() => CloseAsync(sync));
    }

    private async Task CloseAsync(bool sync)
    {
        // In the grace period, a checkpoint would discard the replays that have not arrived.
        sync &= _sessions.Recovered.IsCompleted;
        try
        {
            try
            {
                // Most data is written while the clients are still served.
                if (sync)
                    await _workers.RunAsync(_export.Data.Checkpoint);
            }
            finally
            {
                await _stopping.CancelAsync();
                await _sessions.CloseAsync();
                await _background;
            }

            if (sync)
                await _workers.RunAsync(_export.Data.Checkpoint);
        }
        catch (DiskFailedException error)
        {
            throw ServerErrors.DiskFailed(_directory, error.Message);
        }
        finally
        {
            _export.Dispose();
            _workers.Dispose();
        }
    }

    private void ReportSilentNodes()
    {
        var seats = _export.Delegations.SeatsSilentFor(SlowRecall);
        var silent = NodesWhere(session => seats.Contains(session.Seat.Number));
        foreach (var node in silent.Except(_silentNodes))
            _options.Log($"Changes of files that {node} has cached wait until it answers or its mount ends.");
        _silentNodes = silent;
    }

    private void Clean()
    {
        ReportSilentNodes();
        _export.Locks.WakeAll();
        _export.State.Probe();
        try
        {
            _export.RemoveUnusedOrphans();
        }
        catch (FuseException error)
        {
            _export.State.Probe();
            _options.Log($"A deleted file in {_directory} cannot be removed: {error.Message}.");
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Action work)
    {
        await _sessions.Recovered.WaitAsync(_stopping.Token);
        while (true)
        {
            await Task.Delay(interval, _options.Time, _stopping.Token);
            await _workers.RunAsync(work);
        }
    }

    private async Task RunInBackgroundAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The server is closing.
        }
        catch (Exception error)
        {
            _sessions.Fail(error);
        }
    }
}
