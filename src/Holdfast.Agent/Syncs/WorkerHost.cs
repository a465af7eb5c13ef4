using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Linux.Accounts;
using Holdfast.Store;

namespace Holdfast.Agent.Syncs;

/// <summary>Serves one worker on this node for as long as the cluster wants it here.</summary>
/// <param name="id">That of its sync or trial; for an endpoint, followed by a dot and its name.</param>
internal abstract class WorkerHost(SyncContext node, string id) : IDisposable
{
    /// <summary>A wait for which there is no deadline: news or a signal ends it.</summary>
    public static readonly TimeSpan Idle = TimeSpan.FromDays(1);

    protected static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private uint? _socketOwner;

    public string Id => id;

    public WorkerUnit Unit { get; } = new(node, id);

    public RecurringSignal Changed { get; } = new();

    protected SyncContext Node => node;

    protected WorkerSocket? Socket { get; private set; }

    protected string SocketPath => node.Files.SyncSocket(id);

    protected bool IsTrial => id.StartsWith(SyncInstance.TrialPrefix, StringComparison.Ordinal);

    protected string LogFile => Path.Combine(Node.LogDirectory, IsTrial ? "sync_trials.log" : $"{id}.log");

    /// <summary>Runs until the worker is unwanted and gone. Cancelling leaves it running for the next agent.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? lastError = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (state, changed) = (Node.Feed.Current!, Changed.Next);
            var pause = RetryDelay;
            try
            {
                if (SyncInstance.FindActive(state.View, id.Split('.')[0]) is not { } sync || !IsWanted(sync))
                {
                    await Unit.StopAsync(cancellationToken);
                    return;
                }

                if (node.Standing() is not { ArmedUntil: not null, Incarnation: var incarnation })
                {
                    await Node.Feed.WaitForChangeAsync(state, RetryDelay, cancellationToken);
                    continue;
                }

                pause = await StepAsync(sync, incarnation, cancellationToken);
                lastError = null;
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                if (lastError != error.Message)
                    Node.Journal.Add("sync.trouble", $"Sync worker {id}: {error.Message} Retrying.");
                lastError = error.Message;
                await Node.Time.PauseAsync(RetryDelay, cancellationToken);
                continue;
            }

            await Node.Feed.WaitForNewsAsync(state, pause, cancellationToken, changed);
        }
    }

    /// <inheritdoc cref="WorkerSocket.RequestAsync"/>
    public virtual async Task<SyncReply?> RequestAsync(SyncRequest request, CancellationToken cancellationToken) =>
        Socket is { } socket ? await socket.RequestAsync(request, cancellationToken) : null;

    public void Dispose() => Socket?.Dispose();

    protected abstract bool IsWanted(SyncInstance sync);

    /// <summary>Brings the worker and its record up to date. Returns the longest time until the next step.</summary>
    protected abstract Task<TimeSpan> StepAsync(
        SyncInstance sync,
        long incarnation,
        CancellationToken cancellationToken
    );

    protected WorkerSocket Listen(Account? owner)
    {
        if (Socket is { IsBroken: false } socket && _socketOwner == owner?.UserId)
            return socket;
        Socket?.Dispose();
        Socket = null;
        node.Files.PreparePipes();
        _socketOwner = owner?.UserId;
        return Socket = new(SocketPath, owner, Changed);
    }

    /// <summary>Commits a record. After a conflict or an unknown outcome, the next step sees what is stored.</summary>
    protected async Task<bool> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        var outcome = await Node.Registry.Store.CommitAsync(transaction, cancellationToken);
        if (outcome is not CommitOutcome.Unknown)
            await Node.Feed.SeeAsync(outcome, judged: null, cancellationToken);
        return outcome is CommitOutcome.Committed;
    }
}
