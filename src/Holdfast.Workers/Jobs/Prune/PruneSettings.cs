using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Parses the keys of a prune job that only vault code understands.</summary>
internal static class PruneSettings
{
    public static PruneOptions OptionsOf(PruneJob job) =>
        job.MaxUnused is { } most ? new PruneOptions().WithMaxUnused(most) : new();

    public static SnapshotGrouping GroupingOf(PruneJob job) => SnapshotGrouping.Parse(job.GroupBy ?? "host,paths");

    public static TimeSpan DelayOf(PruneJob job) =>
        job.Delay is not { } text ? TimeSpan.Zero
        : Durations.TryParse(text, out var delay) && delay >= TimeSpan.Zero ? delay
        : throw new HoldfastException(
            ErrorKind.Invalid,
            "prune.bad-delay",
            $"delay: {Durations.Complaint(text)}",
            "Use a duration such as 7d."
        );
}
