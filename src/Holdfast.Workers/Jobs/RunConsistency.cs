using System.IO.Enumeration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>The minimum consistency of a run, and the methods that it may use to reach it.</summary>
internal static class RunConsistency
{
    public const string TooLow = "backup.consistency-too-low";

    /// <summary>The job's <c>consistency</c>. Without the key, any backup is accepted.</summary>
    public static SnapshotConsistency MinimumConsistency(this WorkerAssignment assignment) =>
        ConsistencyNames.Parse(assignment.Properties.GetValueOrDefault(BackupSettings.ConsistencyKey)?.Text)
        ?? SnapshotConsistency.Live;

    /// <summary>
    /// An LVM snapshot slows writes and can overflow, and a freeze pauses them. Only a policy's jobs and those that ask
    /// for consistency use them.
    /// </summary>
    public static SnapshotMethods MethodsFor(this WorkerAssignment assignment, TreeSource source, WorkerTalk talk) =>
        assignment.Properties.ContainsKey("policy")
        || assignment.MinimumConsistency() > SnapshotConsistency.Live
        || source == TreeSource.Snapshot
            ? new(UsesLvm: true, new LeashFreezer(assignment.Freezable, talk))
            : new();

    /// <summary>Fails a file backup before it reads anything, if nothing in it can reach the minimum.</summary>
    /// <param name="hasGuests">Whether it includes a running VM, which is read through qemu.</param>
    /// <exception cref="HoldfastException">Code <c>backup.consistency-too-low</c>.</exception>
    public static void RequireReachable(
        this WorkerAssignment assignment,
        HeldTrees held,
        SourceFilter filter,
        bool hasGuests
    )
    {
        var level = held.IsOneInstant ? SnapshotConsistency.Crash : SnapshotConsistency.Live;
        if (
            level < assignment.MinimumConsistency()
            && !hasGuests
            && !held.Sources.Any(source => HasDatabase(source.Path, filter))
        )
            assignment.RequireConsistency(level, held);
    }

    /// <summary>Fails the run if a snapshot of this level is below its minimum.</summary>
    /// <param name="held">The sources of a file backup, which tell the cause.</param>
    /// <exception cref="HoldfastException">Code <c>backup.consistency-too-low</c>.</exception>
    public static void RequireConsistency(
        this WorkerAssignment assignment,
        SnapshotConsistency reached,
        HeldTrees? held
    )
    {
        var minimum = assignment.MinimumConsistency();
        if (minimum == SnapshotConsistency.Live || reached >= minimum)
            return;

        var cause = held?.WhyLive is { } why ? $" ({why})" : "";
        var mayImprove = minimum == SnapshotConsistency.Crash && held is { FreezeFailed: true };
        var remedy =
            mayImprove ? "Run it when the disks are less busy"
            : minimum == SnapshotConsistency.Application ? "Back up only databases and running VMs with a guest agent"
            : "Put the data on btrfs or LVM and run the job as root";
        var error = new HoldfastException(
            ErrorKind.Invalid,
            "backup.consistency-too-low",
            $"The job requires consistency: {minimum.ToName()}, but this backup reaches only {reached.ToName()}{cause}. No snapshot was saved.",
            $"{remedy}, or lower consistency in the job or its policy."
        );
        throw mayImprove ? new HoldfastException(ErrorKind.Unavailable, error.Code, error.Message, error.Hint) : error;
    }

    private static bool HasDatabase(string path, SourceFilter filter) =>
        Directory.Exists(path)
        && new FileSystemEnumerable<bool>(
            path,
            static (ref _) => true,
            new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }
        )
        {
            ShouldIncludePredicate = static (ref entry) =>
                entry.FileName is "PG_VERSION" or "ibdata1" or "aria_log_control",
            ShouldRecursePredicate = (ref entry) => !filter.Excludes.Match(entry.ToFullPath()).Matches,
        }.Any();
}
