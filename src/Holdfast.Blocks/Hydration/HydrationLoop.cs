using Holdfast.Blocks.State;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Backends;

namespace Holdfast.Blocks.Hydration;

/// <summary>Repeats the hydrator and the checkpoints until nothing is missing.</summary>
/// <param name="bytesPerSecond">The limit of background hydration: null for none, 0 to pause it.</param>
internal sealed class HydrationLoop(
    string target,
    PendingFiles files,
    ClientActivity clients,
    PinnedBlobSource source,
    ProblemLog problems,
    TimeProvider time,
    long? bytesPerSecond
)
{
    private static readonly TimeSpan CheckpointInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(60);

    private readonly TokenBucket? _limit = bytesPerSecond is > 0
        ? new(bytesPerSecond.Value, time) { Burst = TimeSpan.Zero }
        : null;

    /// <summary>Returns when every chunk is in the map on disk.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var hydrating = Task.Run(() => HydrateAsync(ending.Token), CancellationToken.None);
        try
        {
            while (!files.IsComplete && !hydrating.IsFaulted)
            {
                await Task.WhenAny(hydrating, Task.Delay(CheckpointInterval, time, ending.Token));
                cancellationToken.ThrowIfCancellationRequested();
                TryCheckpoint();
            }
        }
        finally
        {
            await ending.CancelAsync();
            await hydrating;
        }

        problems.Resolve(HydrationErrors.UnavailableCode);
        problems.Resolve("recovery.data-damaged");
        problems.Resolve("recovery.vault-unavailable");
    }

    private void TryCheckpoint()
    {
        try
        {
            files.Checkpoint();
        }
        catch (LinuxError error)
        {
            problems.Report(HydrationErrors.WriteFailed(target, error));
        }
    }

    private async Task HydrateAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (bytesPerSecond == 0)
                await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
            if (bytesPerSecond is null) // A limit already leaves room for a service that starts.
                clients.ExpectStart();
            await clients.YieldAsync(cancellationToken);
            for (var retry = FirstRetry; ; retry = retry * 2 < LongestRetry ? retry * 2 : LongestRetry)
            {
                await TryHydrateAsync(cancellationToken);
                TryCheckpoint();
                if (files.IsComplete)
                    return;
                await Task.Delay(retry, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Stopped, or programs have read or deleted the rest.
        }
    }

    private async Task TryHydrateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new Hydrator(files, source, problems, PaceAsync).RunAsync(cancellationToken);
            problems.Resolve(HydrationErrors.DiskFullCode);
        }
        catch (LinuxError error)
        {
            problems.Report(HydrationErrors.WriteFailed(target, error));
        }
        catch (HoldfastException)
        {
            // The source has reported it.
        }
    }

    private async ValueTask PaceAsync(int bytes, CancellationToken cancellationToken)
    {
        await clients.YieldAsync(cancellationToken);
        if (_limit is not null)
            await _limit.TakeAsync(bytes, cancellationToken);
    }
}
