using System.Collections.Concurrent;
using Holdfast.Agent.Looks;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Leash.Protocol;
using Holdfast.Store;

namespace Holdfast.Agent.Syncs;

/// <summary>Runs a host for each sync worker that belongs on this node.</summary>
internal sealed class LocalWorkers(SyncContext node)
{
    private readonly ConcurrentDictionary<string, WorkerHost> _hosts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Task> _running = new(StringComparer.Ordinal);
    private readonly RecurringSignal _ended = new();

    /// <summary>Takes over the previous agent's workers. A host stops its worker if that is no longer wanted.</summary>
    public void Adopt(IEnumerable<HeldUnit> held, long incarnation)
    {
        foreach (var unit in held)
        {
            if (WorkerUnit.IdOf(unit.Unit) is { } id)
                HostOf(id).Unit.Adopt(unit, incarnation);
        }
    }

    public void OnExit(LeashEvent.UnitExited exited)
    {
        if (WorkerUnit.IdOf(exited.Unit) is not { } id)
            return;
        var owner = HostOf(id); // It may not have been adopted yet.
        owner.Unit.OnExit(exited);
        owner.Changed.Set();
    }

    public Task MakeRoomAsync(string folder, CancellationToken cancellationToken) =>
        Task.WhenAll(
            _hosts.Values.OfType<EndpointHost>().Select(host => host.MakeRoomAsync(folder, cancellationToken))
        );

    /// <summary>Runs until the agent ends. The workers keep running, and connect to the next one.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var (state, ended) = (node.Feed.Current, _ended.Next);
                RemoveEnded();
                var wanted = state is null ? [] : Wanted(state.View).Concat(_hosts.Keys);
                foreach (var id in wanted.Where(id => !_running.ContainsKey(id)))
                    Start(HostOf(id), cancellationToken);
                await node.Feed.WaitForNewsAsync(state, WorkerHost.Idle, cancellationToken, ended);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAny(Task.WhenAll(_running.Values));
            RemoveEnded();
            throw;
        }
    }

    /// <exception cref="HoldfastException">The worker's error, or that it did not answer.</exception>
    public async Task<SyncReply> RequestAsync(string id, SyncRequest request, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(OwnCommand.Limit, node.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if (_hosts.TryGetValue(id, out var host) && await host.RequestAsync(request, either.Token) is { } reply)
                return reply;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "sync.timeout",
                $"The sync worker {id} on {node.Name} did not finish within the limit of {Durations.Format(OwnCommand.Limit)}.",
                request.Operation switch
                {
                    SyncOperation.Preview =>
                        "Nothing was changed. For larger trees, use 'holdfast sync run --dry-run', which has no limit.",
                    SyncOperation.Undo when !request.DryRun =>
                        "Some files may be restored. Run 'holdfast sync undo FOLDER' on that node, which has no limit.",
                    SyncOperation.Undo or SyncOperation.ListVersions =>
                        "Select a path or a time, or run 'holdfast sync undo FOLDER' on that node, which has no limit.",
                    _ => "It may still be working. Check the result before you try again.",
                }
            );
        }

        throw new HoldfastException(
            ErrorKind.Unavailable,
            "sync.not-running",
            $"The sync worker {id} is not running on {node.Name}, or exited before it answered.",
            "See 'holdfast sync list', then try again."
        );
    }

    private void RemoveEnded()
    {
        foreach (var (id, _) in _running.Where(task => task.Value.IsCompleted))
        {
            _running.TryRemove(id, out _);
            if (_hosts.TryRemove(id, out var host))
                host.Dispose();
        }
    }

    private void Start(WorkerHost host, CancellationToken cancellationToken)
    {
        var running = _running[host.Id] = Task.Run(() => host.RunAsync(cancellationToken), CancellationToken.None);
        running.ContinueWith(_ => _ended.Set(), TaskScheduler.Default);
    }

    private WorkerHost HostOf(string id) =>
        _hosts.GetOrAdd(id, key =>
            key.Contains('.', StringComparison.Ordinal) ? new EndpointHost(node, key) : new SessionHost(node, key)
        );

    private IEnumerable<string> Wanted(ClusterView view)
    {
        foreach (var sync in SyncInstance.Active(view))
        {
            if (sync.SessionNode == node.Name)
                yield return sync.Id;
            foreach (var endpoint in sync.Spec.Endpoints)
            {
                if (sync.Locate(endpoint) is { MayRun: true } location && location.Node == node.Name)
                    yield return sync.IdOf(endpoint);
            }
        }
    }
}
