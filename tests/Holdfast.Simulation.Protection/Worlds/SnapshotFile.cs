using Holdfast.Protection.Databases;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Simulation.Protection.Worlds;

/// <summary>A snapshot in a vault. The product sees only <paramref name="Snapshot"/>, the checks the rest.</summary>
internal sealed record SnapshotFile(Backup Backup, Snapshot Snapshot)
{
    /// <summary>Gets it as the log job reads it; null if it is of no database.</summary>
    public DatabaseSnapshot? Entry { get; init; }

    public DateTimeOffset Written { get; init; }

    /// <summary>Gets until when it is in the trash; null if it is not.</summary>
    public DateTimeOffset? TrashedUntil { get; init; }

    /// <summary>Gets whether it has lost data, which no check has found yet.</summary>
    public bool HasHiddenDamage { get; init; }

    public bool HasKnownDamage { get; init; }

    /// <summary>Gets whether its damage shows as an I/O error, instead of as wrong data.</summary>
    public bool IsUnreadable { get; init; }

    public bool IsLive => TrashedUntil is null;

    public bool IsRepaired => HasKnownDamage && !Snapshot.IsDamaged;

    public bool IsComplete => IsLive && !IsRepaired && Backup is { IsIncomplete: false, IsOfOtherCluster: false };

    public bool IsSound => IsComplete && !HasKnownDamage && !Backup.Source.Lineage.IsAbandoned(Backup.Time);
}
