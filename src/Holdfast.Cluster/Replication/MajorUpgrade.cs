namespace Holdfast.Cluster.Replication;

/// <summary>How far a major upgrade has come.</summary>
public enum MajorUpgradePhase
{
    /// <summary>The primary runs <c>pg_upgrade --check</c> while it serves clients.</summary>
    Checking,

    /// <summary>The check of a dry run has passed.</summary>
    Checked,

    /// <summary>The primary stops and runs <c>pg_upgrade</c>.</summary>
    Upgrading,
    Done,

    /// <summary>The database is unchanged.</summary>
    Failed,
}

/// <summary>The last request for a major upgrade (ADR 107).</summary>
/// <param name="Bin">The directory of the new version's programs.</param>
public sealed record MajorUpgrade(string Id, MajorUpgradePhase Phase, int From, int To, string Bin, bool IsDryRun)
{
    public string? Error { get; init; }

    public bool IsRunning() => Phase is MajorUpgradePhase.Checking or MajorUpgradePhase.Upgrading;

    public MajorUpgrade Failed(string error) => this with { Phase = MajorUpgradePhase.Failed, Error = error };
}

/// <summary>The database that an upgrade or a rollback replaced. Members set their copies of it aside.</summary>
/// <param name="Record">Its last record.</param>
/// <param name="Bin">The role's <c>bin</c> at that time.</param>
/// <param name="CanReturn">Whether it is the older one, to which a rollback returns.</param>
public sealed record ReplacedDatabase(ReplicationRecord Record, string? Bin, bool CanReturn);
