using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;
using Holdfast.Agent.Events;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Local;
using Holdfast.Agent.Syncs;
using Holdfast.Agent.Tests.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Syncs;

/// <summary>The sync hosts of node a, with a store in memory and real sockets. The test plays the workers.</summary>
internal sealed class SyncWorld : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TempDirectory _folder = new("holdfast-sync-");
    private readonly Channel<StartRequest> _starts = Channel.CreateUnbounded<StartRequest>();
    private readonly List<Worker> _workers = [];
    private readonly MemoryClusterStore _store = new();
    private readonly CancellationTokenSource _over = new();
    private readonly SyncContext _node;
    private readonly Task _following;
    private CancellationTokenSource? _agent;
    private Task _running = Task.CompletedTask;
    private int _process;

    public SyncWorld()
    {
        var time = TimeProvider.System;
        var journal = new EventJournal(null, NodeClock.Instance, time, NullLogger<EventJournal>.Instance);
        Leash = new(_starts.Writer.TryWrite, () => Interlocked.Increment(ref _process));
        var feed = new ClusterFeed(_store, NodeClock.Instance, time);
        _following = feed.RunAsync(_over.Token);
        _node = new(
            SyncViews.A,
            new(_store),
            feed,
            Leash,
            () => new(1, default(ClockReading), "held"),
            new(_folder.Path, _folder.Path),
            new(),
            _folder.Path,
            journal,
            time
        );
        Hosts = new(_node);
    }

    public WorkerLeash Leash { get; }

    public LocalWorkers Hosts { get; private set; }

    public LeavingDisks Leaving => _node.Leaving;

    public int Starts => _process;

    /// <summary>Ends the previous agent, if any, and starts one that finds these units running.</summary>
    public async Task StartAgentAsync(params HeldUnit[] held)
    {
        await StopAgentAsync();
        (Hosts, _agent) = (new(_node), new());
        Hosts.Adopt(held, incarnation: 1);
        _running = Hosts.RunAsync(_agent.Token);
    }

    public async Task PutAsync<T>(string key, T record, JsonTypeInfo<T> type)
    {
        await _node.Registry.Store.CommitAsync(new([], [new(key, RegistryJson.Encode(record, type))]), default);
        await _node.Feed.RefreshAsync(default);
    }

    public Task<StartRequest> NextStartAsync() => _starts.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    public Worker Connect(string id)
    {
        _workers.Add(new(_node.Files.SyncSocket(id)));
        return _workers[^1];
    }

    public async Task<ClusterView> ViewAsync(Func<ClusterView, bool> wanted)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (_node.Feed.Current is var state && (state is null || !wanted(state.View)))
            await _node.Feed.WaitForChangeAsync(state, limit.Token);
        return _node.Feed.Current!.View;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var worker in _workers)
            await worker.DisposeAsync();
        await StopAgentAsync();
        await _node.Journal.DisposeAsync();
        await _over.CancelAsync();
        await _following;
        await _store.DisposeAsync();
        _over.Dispose();
        _folder.Dispose();
    }

    private async Task StopAgentAsync()
    {
        if (_agent is null)
            return;
        await _agent.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _agent.Dispose();
    }

    internal sealed class Worker : IAsyncDisposable
    {
        private readonly Channel<SyncMessage> _configs = Channel.CreateUnbounded<SyncMessage>();
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _running;

        public Worker(string socket)
        {
            Link = new(socket, TimeProvider.System);
            _running = Link.RunAsync(
                message => _configs.Writer.TryWrite(message),
                (request, _) => throw new HoldfastException(ErrorKind.NotFound, "test.refused", $"No {request.Path}."),
                _stop.Token
            );
        }

        public SyncAgentLink Link { get; }

        public async Task<SyncMessage> ConfigAsync(Func<SyncMessage, bool> wanted)
        {
            using var limit = new CancellationTokenSource(Patience);
            return await _configs.Reader.ReadAllAsync(limit.Token).FirstAsync(wanted, limit.Token);
        }

        public async ValueTask DisposeAsync()
        {
            if (_running.IsCompleted)
                return;
            await _stop.CancelAsync();
            await _running;
            _stop.Dispose();
        }
    }
}
