namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>The result of many seeds. It ends at the lowest one that fails.</summary>
internal sealed record Campaign(int Seeds, double Seconds, Counts Counts, int? FailingSeed, Failure? Failure)
{
    public static Campaign Run(
        int first,
        int count,
        Mistake mistake = Mistake.None,
        bool shrinks = true,
        CancellationToken token = default
    )
    {
        var started = TimeProvider.System.GetTimestamp();
        var (counts, seeds) = (new Counts(), 0);
        var outcomes = System
            .Collections.Concurrent.Partitioner.Create(
                Enumerable.Range(first, count),
                System.Collections.Concurrent.EnumerablePartitionerOptions.NoBuffering
            )
            .AsParallel()
            .AsOrdered()
            .WithMergeOptions(ParallelMergeOptions.NotBuffered)
            .WithCancellation(token)
            .Select(seed => Scenario.Of(seed).Play(mistake));
        Failure? failure = null;
        foreach (var outcome in outcomes)
        {
            seeds++;
            counts.Add(outcome.Counts);
            if ((failure = outcome.Failure) is not null)
                break;
        }

        int? failing = failure is null ? null : first + seeds - 1;
        if (failure is not null && shrinks)
            failure = Scenario.Of(failing!.Value).Shrink(mistake, failure);
        return new(
            seeds,
            Math.Round(TimeProvider.System.GetElapsedTime(started).TotalSeconds, 1),
            counts,
            failing,
            failure
        );
    }

    public override string ToString() =>
        Failure is not null
            ? $"Seed {FailingSeed} fails after these steps:\n{Failure}"
            : $"{Seeds} seeds of {Scenario.Days} days are clean, in {Seconds} s.\n"
                + $"{Counts.Steps.Values.Sum()} steps, {Counts.Expired} expired snapshots "
                + $"({Counts.Previewed} announced by previews), "
                + $"{Counts.Copied} copies, {Counts.Missing} missing points, {Counts.CopiedBack} copied back, "
                + $"{Counts.Verdicts} verdicts, {Counts.ClosedAlerts} closed alerts.\n"
                + string.Join('\n', Counts.Steps.Select(kind => $"{kind.Value, 9} {kind.Key}"));
}
