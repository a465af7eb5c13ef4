using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Executes a link's plans in batches, and relays their content. Large files continue in the background.</summary>
internal sealed class Executor(
    SessionContext context,
    Route route,
    Pair<Connection> ends,
    PendingPaths pending,
    Outcomes outcomes,
    TaskGroup tasks
)
{
    // Batches cannot be resumed, so their size bounds what a failover sends again.
    private const long MaxBatchBytes = 24 << 20;
    private const int ConcurrentBatches = 2;
    private const int ConcurrentLargeFiles = 3;
    private const long MinDeltaSize = 32 << 10;

    private readonly Queue<Step> _largeFiles = new();
    private int _largeFileWorkers;

    // Set when a whole batch found no room, so that the rest of the pass is not sent in vain.
    private readonly bool[] _isFull = new bool[2];

    // Under a low bandwidth limit, even a modest file would hold up the others for long.
    private long LargeFileSize =>
        Math.Clamp(context.BandwidthLimit ?? long.MaxValue, 256 << 10, Reconciler.LargeFileSize);

    public async Task ExecuteAsync(List<PlanItem> plan)
    {
        Array.Clear(_isFull);
        outcomes.BeginPass();
        var builders = new Pair<StepBuilder>(
            new(context, ends, Side.Left, pending, outcomes),
            new(context, ends, Side.Right, pending, outcomes)
        );
        foreach (var phase in Enum.GetValues<Phase>())
        {
            var running = new List<Task>();
            foreach (var target in Sides.Both)
            {
                var items = plan.Where(item => item.Phase == phase && item.Target == target);
                foreach (var batch in Split(phase == Phase.Delete ? items.Reverse() : items))
                {
                    running.Add(tasks.StartAsync(() => RunBatchAsync(builders[target], batch)));
                    var isOrdered = phase is Phase.Structure or Phase.Delete;
                    if (isOrdered || running.Count == ConcurrentBatches)
                        running.Remove(await Task.WhenAny(running));
                    tasks.Token.ThrowIfCancellationRequested();
                }
            }

            await Task.WhenAll(running);
            tasks.Token.ThrowIfCancellationRequested();
        }
    }

    private IEnumerable<List<PlanItem>> Split(IEnumerable<PlanItem> items)
    {
        var (batch, bytes) = (new List<PlanItem>(), 0L);
        foreach (var item in items)
        {
            var size = item.MovedFrom is null && item.Bytes < LargeFileSize ? item.Bytes : 0;
            if (batch.Count == ISyncEndpoint.MaxBatch || bytes + size > MaxBatchBytes)
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(item);
            bytes += size;
        }

        if (batch.Count > 0)
            yield return batch;
    }

    private async Task RunBatchAsync(StepBuilder builder, List<PlanItem> items)
    {
        var steps = new List<Step>();
        foreach (var step in await builder.BuildAsync(items, tasks.Token))
        {
            if (step.Kind == OperationKind.Write && _isFull[(int)step.Item.Target])
                outcomes.Complete(step, new(OperationOutcome.NoSpace));
            else if (step.Kind == OperationKind.Write && step.Incoming.Size >= LargeFileSize)
                Enqueue(step);
            else
                steps.Add(step);
        }

        if (steps.Count == 0)
            return;
        var results = await ApplyAsync(steps);
        var writes = results.Where((_, i) => steps[i].Kind == OperationKind.Write).ToList();
        if (writes.Count > 1 && writes.TrueForAll(result => result.Outcome == OperationOutcome.NoSpace))
            _isFull[(int)items[0].Target] = true;
    }

    private void Enqueue(Step step)
    {
        pending.BeginTransfer(step.Path);
        lock (_largeFiles)
        {
            _largeFiles.Enqueue(step);
            if (_largeFileWorkers == ConcurrentLargeFiles)
                return;
            _largeFileWorkers++;
        }

        _ = tasks.StartAsync(SendLargeFilesAsync);
    }

    private async Task SendLargeFilesAsync()
    {
        while (Dequeue() is { } step)
        {
            var isStale = (await ApplyAsync([step]))[0].Outcome == OperationOutcome.Stale;
            _ = tasks.StartAsync(async () =>
            {
                // A file that is being written would otherwise be read again and again without a pause.
                if ((isStale || pending.HasChangedDuringTransfer(step.Path)) && context.Mode == SessionMode.Watch)
                    await Task.Delay(context.Options.RetryDelay, context.Options.Time, tasks.Token);
                pending.EndTransfer(step.Path);
                context.Changed.Set();
            });
        }

        Step? Dequeue()
        {
            lock (_largeFiles)
            {
                if (!_largeFiles.TryDequeue(out var step))
                    _largeFileWorkers--;
                return step;
            }
        }
    }

    private async Task<IReadOnlyList<OperationResult>> ApplyAsync(List<Step> steps)
    {
        var side = steps[0].Item.Target;
        var (source, target) = (ends[side.Other()], ends[side]);
        var writes = steps.FindAll(step => step.Kind == OperationKind.Write);
        var requests = await RequestAsync(source, target, writes);

        var (total, relayed) = (writes.Sum(step => step.Incoming.Size), 0L);
        var content = writes.Count == 0 ? null : RelayAsync(tasks.Token);
        var results = await target.CallAsync<SyncOperation, OperationResult>(
            (operations, token) => target.Endpoint.ApplyAsync(operations, content, token),
            steps.ConvertAll(step => step.ToOperation()),
            tasks.Token
        );

        // Each item now subtracts its whole size.
        route.AddActive(side, new(0, relayed));
        foreach (var (step, result) in steps.Zip(results))
            outcomes.Complete(step, result);
        return results;

        async IAsyncEnumerable<ContentBlock> RelayAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await foreach (var block in source.Endpoint.ReadContentAsync(requests, cancellationToken))
            {
                await context.ThrottleAsync(block.Data.Length + (block.Shared?.Length ?? 0), cancellationToken);
                var progress = Math.Clamp(block.FileBytes, 0, total - relayed);
                relayed += progress;
                route.AddActive(side, new(0, -progress));
                context.Log.AddProcessed(progress);
                yield return block;
            }
        }
    }

    private async Task<List<ContentRequest>> RequestAsync(Connection source, Connection target, List<Step> writes)
    {
        var signed = writes.FindAll(MayHaveBasis).ConvertAll(step => step.Incoming);
        var signatures = await target.CallAsync(target.Endpoint.SignAsync, signed, tasks.Token);
        await context.ThrottleAsync(signatures.Sum(signature => (long)signature.Length), tasks.Token);
        var byPath = signed.Select(entry => entry.Path).Zip(signatures).ToDictionary();
        var isLocal = source.Endpoint.IsLocal && target.Endpoint.IsLocal && context.BandwidthLimit is null;
        return writes.ConvertAll(step => new ContentRequest(
            step.Incoming.Reference,
            byPath.GetValueOrDefault(step.Path),
            step.Incoming.Size
        )
        {
            IsLocal = isLocal,
        });
    }

    // A large file may be partly there. A small one is not worth reading a much larger basis.
    private bool MayHaveBasis(Step step) =>
        step.Incoming.Size >= LargeFileSize
        || (
            Math.Min(step.Incoming.Size, step.Current.Size) >= MinDeltaSize
            && step.Current.Size / 16 <= step.Incoming.Size
        );
}
