using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Client;

namespace Holdfast.Volumes;

/// <summary>A shared volume, mounted on this node. Its host process must not use the mount.</summary>
public sealed class VolumeClient : IAsyncDisposable
{
    /// <summary>The type in the mount table.</summary>
    public const string FileSystemType = $"fuse.{Subtype}";

    private const string Subtype = "holdfast-volume";

    private readonly FuseMount _mount;
    private readonly CallQueue _calls;
    private readonly ClientConnection _connection;
    private readonly DelegationClient _delegations;
    private readonly TimeProvider _time;

    private VolumeClient(
        FuseMount mount,
        CallQueue calls,
        ClientConnection connection,
        DelegationClient delegations,
        TimeProvider time
    ) => (_mount, _calls, _connection, _delegations, _time) = (mount, calls, connection, delegations, time);

    /// <inheritdoc cref="VolumeClientOptions.OwnerTimeout"/>
    public TimeSpan OwnerTimeout
    {
        get => _calls.OwnerTimeout;
        set => _calls.OwnerTimeout = value;
    }

    public VolumeClientStatus Status =>
        _calls.State is var state && state == VolumeClientState.Online
            ? new(state, null)
            : new(state, _connection.Reason);

    /// <summary>Gets a task that completes when anyone has unmounted the volume.</summary>
    public Task Ended => _mount.Ended;

    /// <inheritdoc cref="CallQueue.IsConnected"/>
    public bool IsConnected => _calls.IsConnected;

    /// <inheritdoc cref="ClientConnection.IsStalled"/>
    public bool IsStalled => _connection.IsStalled;

    /// <summary>Gets the highest <see cref="VolumeServerOptions.FenceRevision"/> that a server has told.</summary>
    public long FenceRevision => _connection.FenceRevision;

    /// <inheritdoc cref="ClientConnection.SessionLost"/>
    public Task<string> SessionLost => _connection.SessionLost;

    /// <summary>Mounts at once, even if there is no server yet. It needs root, and replaces a dead mount.</summary>
    /// <exception cref="FuseMountException">It could not be mounted.</exception>
    public static async Task<VolumeClient> MountAsync(
        string directory,
        IVolumeConnector connector,
        VolumeClientOptions options
    )
    {
        var fuse = new FuseOptions(options.Name, error => options.Log($"A request failed with EIO: {error}"))
        {
            Subtype = Subtype,
            AllowOther = true,
            PosixAcls = true,
            ClearsPrivileges = true,
            HandlesLocks = true,
            MapsDirectFiles = true,
            CopiesWrites = true,
            RevalidatesPages = true,
            Threads = Math.Clamp(Environment.ProcessorCount, 2, 4),
            KeepsOrder = true, // The release of a flock must not be overtaken by the next request.
        };
        var (calls, nodes) = (new CallQueue(options), new NodeTable());
        var delegations = new DelegationClient(calls, nodes, options);
        await FuseMount.ClearDeadAsync(directory);
        var mount = await FuseMount.MountAsync(directory, new VolumeFileSystem(calls, nodes, delegations), fuse);
        delegations.OnMounted(mount);
        return new(mount, calls, new(connector, calls, delegations, options), delegations, options.Time);
    }

    public async Task WaitUntilOnlineAsync(CancellationToken cancellation)
    {
        while (_calls.State != VolumeClientState.Online)
            await Task.Delay(TimeSpan.FromMilliseconds(10), _time, cancellation);
    }

    /// <summary>Asks the server for its <see cref="FenceRevision"/> now, and not only with the next ping.</summary>
    public void RefreshFenceRevision() => _calls.Post(new(Protocol.Operation.Ping));

    /// <summary>Drops the connection or attempt, and connects again at once. Call it when the owner changes.</summary>
    public void Reconnect() => _connection.Reconnect();

    /// <summary>Unmounts, makes the writes durable and ends the session. If it fails, serving continues.</summary>
    /// <exception cref="FuseMountException">It is in use, or could not be unmounted.</exception>
    public async Task UnmountAsync()
    {
        await _mount.UnmountAsync();
        await CloseAsync(waitForSync: true);
    }

    /// <summary>Fails all I/O from now on. The mount stays, and keeps its users from the directory beneath.</summary>
    public ValueTask AbandonAsync() => _connection.DisposeAsync();

    /// <summary>Detaches the mount even if it is in use. Open files get errors.</summary>
    public async ValueTask DisposeAsync()
    {
        // The mount waits for its handlers, which end when the connection is closed.
        var detaching = _mount.DisposeAsync();
        await CloseAsync(waitForSync: false);
        await detaching;
    }

    private async Task CloseAsync(bool waitForSync)
    {
        await _connection.LeaveAsync(waitForSync);
        await _connection.DisposeAsync();
        _delegations.Dispose();
    }
}
