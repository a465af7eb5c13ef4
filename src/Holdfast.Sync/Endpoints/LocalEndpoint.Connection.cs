using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

public sealed partial class LocalEndpoint
{
    private readonly EndpointOptions _options;
    private readonly ResidentEndpoint? _resident;
    private readonly CallGate _calls = new();
    private volatile Connection? _connection;
    private volatile Replica? _owned;
    private int _opens;

    /// <summary>Creates a connection that opens its own index, and closes it when it is disposed.</summary>
    public LocalEndpoint(EndpointOptions options) => _options = options;

    internal LocalEndpoint(EndpointOptions options, ResidentEndpoint resident) =>
        (_options, _resident) = (options, resident);

    /// <summary>Gets the epoch that is stored in the tree, once the endpoint is open.</summary>
    public long StoredEpoch => _connection?.Replica.Epoch ?? 0;

    private Connection Opened => _connection ?? throw SyncErrors.InvalidData("the endpoint is not open");

    private OpenRequest Request => Opened.Request;

    // A dry run changes nothing, so any epoch may make one.
    private long? FencingEpoch => Request.DryRun ? null : Request.Epoch;

    public Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        RunUnopenedAsync(() => Open(request), cancellationToken);

    public async Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken)
    {
        using var linked = Link(cancellationToken);
        try
        {
            linked.Token.ThrowIfCancellationRequested();
            return await Opened.Replica.WaitForChangesAsync(sequence, linked.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Interrupted();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _calls.CloseAsync();
        if (_owned is { } replica)
            await replica.DisposeAsync();
    }

    private ReplicaInfo Open(OpenRequest request)
    {
        if (!SyncPath.IsValidName(ByteText.Encode(request.SyncId)) || request.Epoch < 0)
            throw SyncErrors.InvalidData("the sync's ID or epoch is invalid");
        if (_options.DryRunOnly && !request.DryRun)
            throw EndpointErrors.ReadOnly(ByteText.ToPrintable(_options.Root));
        if (Interlocked.Increment(ref _opens) > 1)
            throw SyncErrors.InvalidData("the endpoint is opened twice");

        var replica =
            _resident is not null && !request.DryRun
                ? _resident.Acquire(request)
                : _owned = Replica.Open(_options, request, watch: request is { Watch: true, DryRun: false });
        using var call = replica.Calls.Enter();
        _connection = new(replica, request, request.DryRun ? default : replica.Admit(request.Epoch));
        replica.NarrowsLostGroups = request.NarrowsLostGroups;
        return new(replica.Read(index => index.Replica), replica.FilterId) { Warning = replica.Once(replica.Warning) };
    }

    private CancellationTokenSource Link(CancellationToken caller) =>
        CancellationTokenSource.CreateLinkedTokenSource(
            caller,
            _calls.Closing,
            Opened.Replica.Calls.Closing,
            Opened.Superseded
        );

    private HoldfastException Interrupted()
    {
        Opened.Replica.ThrowIfUnusable(FencingEpoch);
        return SyncErrors.RootUnavailable(Opened.Replica.Root.Name, "the connection was closed");
    }

    private Task<T> RunUnopenedAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        BlockingWork.RunAsync(() =>
        {
            using var call = _calls.Enter();
            cancellationToken.ThrowIfCancellationRequested();
            return work();
        });

    private Task<T> WithRootAsync<T>(Func<TreeRoot, T> work, CancellationToken cancellationToken) =>
        RunUnopenedAsync(
            () =>
            {
                using var root = TreeRoot.Open(_options);
                try
                {
                    return work(root);
                }
                catch (LinuxError error)
                {
                    throw SyncErrors.RootUnavailable(root.Name, $"its kept versions cannot be used ({error.Message})");
                }
            },
            cancellationToken
        );

    private Task<T> ReadAsync<T>(Func<FileIndex, T> read, CancellationToken cancellationToken) =>
        RunAsync((replica, _) => replica.Read(read), cancellationToken);

    private Task<bool> RunAsync(Action<Replica> work, CancellationToken cancellationToken) =>
        RunAsync(
            (replica, _) =>
            {
                work(replica);
                return true;
            },
            cancellationToken
        );

    private Task<T> RunAsync<T>(Func<Replica, CancellationToken, T> work, CancellationToken cancellationToken) =>
        BlockingWork.RunAsync(() =>
        {
            var replica = Opened.Replica;
            using var linked = Link(cancellationToken);
            try
            {
                using var call = _calls.Enter();
                using var replicaCall = replica.Calls.Enter();
                linked.Token.ThrowIfCancellationRequested();
                replica.ThrowIfUnusable(FencingEpoch);
                replica.Verify();
                return work(replica, linked.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && IsClosing(linked))
            {
                throw Interrupted();
            }
            catch (LinuxError error)
            {
                throw replica.Fail(error);
            }
        });

    private bool IsClosing(CancellationTokenSource linked) =>
        linked.IsCancellationRequested
        || _calls.Closing.IsCancellationRequested
        || Opened.Replica.Calls.Closing.IsCancellationRequested;

    private sealed record Connection(Replica Replica, OpenRequest Request, CancellationToken Superseded);
}
