using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>What a running server shows.</summary>
public sealed record ServerSample
{
    public required bool IsPrimary { get; init; }

    public required string SystemId { get; init; }

    /// <summary>Gets the version, such as <c>15.8</c>.</summary>
    public required string Version { get; init; }

    public int Major => MajorOf(Version);

    /// <summary>Gets the end of the flushed WAL. On a primary it is read after <see cref="Standbys"/>.</summary>
    public required WalPosition Position { get; init; }

    /// <summary>Gets how far a standby has replayed.</summary>
    public long? ReplayLsn { get; init; }

    /// <summary>
    /// Gets whether a standby that is not streaming still replays its own WAL, so that <see cref="Position"/> may grow.
    /// </summary>
    public bool IsReplaying { get; init; }

    public bool IsReplayPaused { get; init; }

    /// <summary>Gets whether replay waits for a query to end.</summary>
    public bool IsReplayBlocked { get; init; }

    /// <summary>Gets whether replay waits for <c>recovery_min_apply_delay</c>.</summary>
    public bool IsDelaying { get; init; }

    /// <summary>Gets whether a process waits for WAL to be written.</summary>
    public bool IsWritingWal { get; init; }

    public bool HasLogicalWal { get; init; }

    /// <summary>Gets the logical replication slots, by name.</summary>
    public ImmutableArray<SlotSample> Slots { get; init; } = [];

    /// <summary>Gets whether replay is paused until a restart adopts the primary's higher <see cref="Limits"/>.</summary>
    public bool NeedsHigherLimits { get; init; }

    /// <summary>Gets the running values of <see cref="ControlData.LimitLabels"/>.</summary>
    public IReadOnlyDictionary<string, int> Limits { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>Gets the host that a standby is streaming from now.</summary>
    public string? StreamingFrom { get; init; }

    /// <summary>Gets the members that are connected as standbys.</summary>
    public ImmutableArray<StandbyLink> Standbys { get; init; } = [];

    /// <summary>Gets the names in effect in <c>synchronous_standby_names</c>; none if Holdfast did not write it.</summary>
    public ImmutableArray<NodeName> SynchronousStandbys { get; init; } = [];

    /// <summary>Gets how many sessions wait for a standby to confirm their commit.</summary>
    public int WaitingCommits { get; init; }

    /// <summary>Gets the changed parameters that take effect at the next restart.</summary>
    public ImmutableArray<string> PendingRestart { get; init; } = [];

    /// <summary>The major version in a text such as <c>15.8</c> or <c>19beta1</c>.</summary>
    public static int MajorOf(string version) =>
        int.Parse([.. version.TakeWhile(char.IsAsciiDigit)], CultureInfo.InvariantCulture);
}

/// <summary>A logical replication slot.</summary>
/// <param name="IsSynchronized">Whether it is a copy of a primary's slot.</param>
/// <param name="IsUsable">Whether it is persistent and has not been invalidated.</param>
public sealed record SlotSample(string Name, bool IsFailover, bool IsSynchronized, bool IsUsable, bool IsActive);
