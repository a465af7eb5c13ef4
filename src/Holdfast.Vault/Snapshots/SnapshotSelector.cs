using System.Globalization;
using Holdfast.Model.Points;
using Holdfast.Vault.Keeping;

namespace Holdfast.Vault.Snapshots;

/// <summary>Chooses a snapshot wherever none is named by ID: for latest, recoveries and seeds (ADR 99). Pure.</summary>
public sealed record SnapshotSelector(DateTimeOffset Now) : Eligibility(Now)
{
    /// <summary>Gets the only volume that is wanted from a snapshot. The forks of its others do not count.</summary>
    public string? Volume { get; init; }

    /// <summary>Gets the keys of the only VM that is wanted from a snapshot, and of its volumes.</summary>
    public IReadOnlyList<string>? VmKeys { get; init; }

    /// <summary>
    /// Gets the objections that skip no snapshot. By default, the caller decides about a suspect one.
    /// </summary>
    public Objection Tolerated { get; init; } = Objection.Suspect;

    /// <summary>Gets the objections that are tolerated if no snapshot is eligible otherwise.</summary>
    public Objection LastResort { get; init; }

    /// <summary>Gets the vault's snapshots, which tell whether a suspect change was accepted.</summary>
    public IReadOnlyList<Snapshot> Known { get; init; } = [];

    /// <summary>The keys under which the forks of a snapshot's data are recorded.</summary>
    public static IEnumerable<string> ForkKeysOf(string host, SnapshotFacts facts) =>
        ForkHistory.KeysOf(host, facts.Volumes.Concat(facts.FileSystems.Select(one => one.Volume)));

    /// <summary>Whether a snapshot is incomplete or was repaired.</summary>
    public static bool LacksData(Snapshot snapshot) =>
        snapshot.Facts.IsIncomplete || snapshot.HasTag(ReservedTags.Repaired);

    /// <summary>The warning about a snapshot's consistency; null if it needs none.</summary>
    public static string? ConsistencyWarning(Snapshot snapshot, string item) =>
        snapshot.Facts.Consistency == SnapshotConsistency.Live
            ? $"Snapshot {snapshot.ShortId} of {item} has the consistency live: its data was read while it could change. "
                + "Files may be torn or from different times."
            : null;

    public bool IsInFuture(Snapshot snapshot) => IsInFuture(snapshot.Time);

    public bool IsOfOtherCluster(Snapshot snapshot) => IsOfOtherCluster(snapshot.Time, snapshot.Facts.Cluster);

    /// <summary>Adds the forks that the cluster's snapshots repeat.</summary>
    public SnapshotSelector WithForksIn(IEnumerable<Snapshot> snapshots) =>
        this with
        {
            Forks = Forks.With(snapshots.Where(one => !IsOfOtherCluster(one)).SelectMany(one => one.Facts.Forks)),
        };

    public bool IsAbandoned(Snapshot snapshot)
    {
        var items = VmKeys?.Append(ForkHistory.KeyOfHost(snapshot.Hostname))
            ?? (Volume is null ? ForkKeysOf(snapshot.Hostname, snapshot.Facts) : [ForkHistory.KeyOfVolume(Volume)]);
        return !snapshot.Facts.IsSafetyCopy
            && !IsOfOtherCluster(snapshot)
            && CheckBranch(snapshot.Time, items) != Objection.None;
    }

    /// <summary>Whether a snapshot follows a suspect change that nobody has accepted.</summary>
    public bool IsSuspect(Snapshot snapshot) => SuspectSnapshots.IsSuspect(snapshot, Known);

    public bool Accepts(Snapshot snapshot) => Check(snapshot) == Objection.None;

    /// <summary>Why a snapshot is not eligible, as clauses such as <c>it is in the trash</c>.</summary>
    public IEnumerable<string> Objections(Snapshot snapshot) =>
        from objection in Enum.GetValues<Objection>()
        where (Check(snapshot) & objection) != 0
        let other = snapshot.Facts.Cluster
        select objection switch
        {
            Objection.OtherCluster when Predecessors.ContainsKey(other!) =>
                $"it belongs to another cluster (ID {other}), which made it after this one was restored from it",
            Objection.OtherCluster => $"it belongs to another cluster (ID {other})",
            Objection.InTrash => "it is in the trash",
            Objection.SafetyCopy => "it is a safety copy that a recovery saved before erasing a disk",
            Objection.InFuture => "it is dated in the future, unless this machine's clock is wrong",
            Objection.AfterAsOf => $"it is later than --as-of {Format(AsOf!.Value)}",
            Objection.Abandoned => "a recovery has gone back to before it",
            Objection.Suspect => "it is suspect",
            _ => "it is incomplete or was repaired",
        };

    /// <summary>Selects the newest eligible snapshot.</summary>
    /// <param name="candidates">The snapshots of one item, in any order.</param>
    /// <param name="item">Its name in the warnings, such as <c>db/disk</c>.</param>
    public SelectedSnapshot Select(IEnumerable<Snapshot> candidates, string item)
    {
        // A repaired snapshot has the time of its original, and lacks data.
        var ordered = candidates
            .OrderByDescending(one => one.Time)
            .ThenBy(LacksData)
            .ThenBy(one => one.Id, StringComparer.Ordinal);
        List<Snapshot> skipped = [];
        foreach (var candidate in ordered)
        {
            if (Accepts(candidate))
                return new(candidate, [.. SkipWarnings(skipped, item), .. Doubts(candidate, item)]);
            skipped.Add(candidate);
        }

        return LastResort == Objection.None
            ? new(null, [.. SkipWarnings(skipped, item)])
            : (this with { Tolerated = Tolerated | LastResort, LastResort = Objection.None }).Select(skipped, item);
    }

    /// <summary>Takes a snapshot that the user named by ID, and warns if it would not have been selected.</summary>
    public SelectedSnapshot Named(Snapshot snapshot, string item) =>
        new(
            snapshot,
            [
                .. Objections(snapshot)
                    .Select(reason => $"Snapshot {snapshot.ShortId} is used because it was named, although {reason}."),
                .. Doubts(snapshot, item),
            ]
        );

    /// <summary>One warning for each reason why some of the snapshots are not eligible.</summary>
    public IEnumerable<string> SkipWarnings(IEnumerable<Snapshot> snapshots, string item) =>
        from snapshot in snapshots.OrderByDescending(one => one.Time)
        let reason = Objections(snapshot).FirstOrDefault()
        where reason is not null
        group snapshot by reason into same
        let newest = same.First()
        let others = same.Count() - 1
        select $"Snapshot {newest.ShortId} of {item}, from {Format(newest.Time)}, is skipped because {same.Key}."
            + (others == 0 ? "" : $" The same applies to {others} more.");

    /// <summary>Names a snapshot and its time, for a sentence.</summary>
    public static string Describe(Snapshot snapshot) => $"{snapshot.ShortId} from {Format(snapshot.Time)}";

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private Objection Check(Snapshot one) =>
        ~Tolerated
        & (
            Check(one.Time, one.Facts.Cluster, one.DeleteAfter() is not null, one.Facts.IsSafetyCopy, LacksData(one))
            | (IsAbandoned(one) ? Objection.Abandoned : Objection.None)
            | (!Tolerated.HasFlag(Objection.Suspect) && IsSuspect(one) ? Objection.Suspect : Objection.None)
        );

    /// <summary>The VMs whose state in a snapshot a recovery has rejected, while its other data is current.</summary>
    private IEnumerable<string> AbandonedVms(Snapshot snapshot)
    {
        if (VmKeys is not null || snapshot.Facts.IsSafetyCopy || IsAbandoned(snapshot))
            return [];
        var volumes = snapshot.Facts.Volumes.Where(volume => Volume is null || volume == Volume);
        var containers = ForkHistory.KeysOf(snapshot.Hostname, volumes).ToList();
        return from vm in Forks.VmsIn(containers)
            group vm.Key by vm.Role into keys
            where Forks.Abandons(keys.Concat(containers), snapshot.Time, AsOf)
            select keys.Key;
    }

    private IEnumerable<string> Doubts(Snapshot snapshot, string item)
    {
        foreach (var vm in AbandonedVms(snapshot))
            yield return $"Snapshot {snapshot.ShortId} of {item} holds a state of VM {vm} that a recovery has "
                + $"rejected. Afterwards, run 'holdfast recover volume {vm}' with --as-of to take that VM back again.";
        if (Cluster is not null && snapshot.Facts.Cluster is null && !Tolerated.HasFlag(Objection.OtherCluster))
            yield return $"Snapshot {snapshot.ShortId} of {item} names no cluster. It was made on "
                + $"{snapshot.Facts.Node ?? snapshot.Hostname}; if several clusters use this vault, check that it is the right one.";
        if (
            snapshot.Facts.Consistency != SnapshotConsistency.Crash
            && snapshot.Summary?.BackupEnd is { } end
            && IsAfterAsOf(end)
            && !IsAfterAsOf(snapshot.Time)
        )
            yield return $"Snapshot {snapshot.ShortId} of {item} was read until {Format(end)}, so it may contain changes made after --as-of.";
    }
}
