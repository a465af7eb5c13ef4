using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether the cluster's timing profile can work with what is measured here: commits to the store, the scheduler's jitter, and how long ending everything took.</summary>
internal sealed class TimingCheck(LocalNode local, ILeash leash, TimeProvider time) : ICheck
{
    private const string Name = "timing";
    private const int Commits = 20;
    private const int Naps = 100;
    private static readonly TimeSpan Nap = TimeSpan.FromMilliseconds(5);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        MeasuredTiming measured;
        try
        {
            measured = await MeasureAsync(cancellationToken);
        }
        catch (StoreUnavailableException exception)
        {
            return [context.Problem(Name, $"A commit to the cluster store timed out: {exception.Message}", "Check that a majority of voters is up. If so, reduce their disk and CPU load.")];
        }

        var misfits = TimingFit.Misfits(context.Profile, measured);
        var better = TimingFit.Suggest(measured);
        Finding[] unfinished = local is { Identity: { Store: StoreKind.Etcd, Voter: true }, StoreProfile.Name: var members } && members != context.Profile.Name
            ? [context.Warning(Name, $"A timing profile change is unfinished: the local etcd member uses {members}, but leases use {context.Profile.Name}.", $"Run 'holdfast cluster profile {context.Profile.Name}', or give the other profile to switch to that one.")] : [];
        return misfits.Count == 0
            ? [context.Ok(Name, $"Profile {context.Profile.Name} fits: commit latency {measured.SlowCommit.TotalMilliseconds:0.0} ms (90th percentile), maximum scheduling delay {measured.Jitter.TotalMilliseconds:0.0} ms{(measured.WorstSweep == TimeSpan.Zero ? "" : $", maximum time to kill all resources {measured.WorstSweep.TotalMilliseconds:0.0} ms")}. {TimingFit.Explain(context.Profile)}"), .. unfinished]
            : [.. unfinished, .. misfits.Select(misfit => context.Problem(Name, misfit, better is null ? "This machine or the cluster store is too slow for any timing profile. Reduce its load." : $"Reduce the load, or use a slower profile: holdfast cluster profile {better.Name}"))];
    }

    /// <summary>Measures what the rules of timing profiles are about.</summary>
    /// <exception cref="StoreUnavailableException">A commit was not answered.</exception>
    public async Task<MeasuredTiming> MeasureAsync(CancellationToken cancellationToken)
    {
        var jitter = JitterAsync(time, cancellationToken);
        List<TimeSpan> commits = [];
        await foreach (var took in CommitAsync(cancellationToken)) commits.Add(took);
        commits.Sort();
        return new MeasuredTiming(commits[commits.Count * 9 / 10], (await leash.GetStateAsync(cancellationToken)).WorstSweep, await jitter);
    }

    /// <summary>Commits to a record of this check's own.</summary>
    private async IAsyncEnumerable<TimeSpan> CommitAsync([System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var key = RegistryKeys.Doctor + local.Name.Value;
        var store = local.Registry.Store;
        for (var i = 0; i < Commits; i++)
        {
            var begun = time.GetTimestamp();
            if (await store.CommitAsync(new([], [new StoreWrite(key, new byte[] { (byte)'0' })]), cancellationToken) is CommitOutcome.Unknown unknown) throw new StoreUnavailableException(unknown.Reason);
            yield return time.GetElapsedTime(begun);
        }

        await store.CommitAsync(new([], [new StoreWrite(key, null)]), cancellationToken);
    }

    private static async Task<TimeSpan> JitterAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var worst = TimeSpan.Zero;
        for (var i = 0; i < Naps; i++)
        {
            var begun = time.GetTimestamp();
            await Task.Delay(Nap, time, cancellationToken);
            var late = time.GetElapsedTime(begun) - Nap;
            if (late > worst) worst = late;
        }

        return worst;
    }
}
