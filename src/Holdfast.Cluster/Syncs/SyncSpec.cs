using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Syncs;

/// <summary>The value of a sync's <c>rule</c>.</summary>
public enum SyncMode
{
    Copy,
    Mirror,
    NewerOnly,
    MultiWay,
}

/// <summary>What a sync does. Its name, schedule and placement are those of the job that carries it (ADR 72).</summary>
public sealed record SyncSpec
{
    /// <summary>The job kind of a session.</summary>
    public const string JobKind = "sync";

    public const int MaxEndpoints = 16;

    /// <summary>The record format from which every endpoint can look up accounts.</summary>
    public const int NamesFormat = 6;

    /// <summary>The limit for a cluster. One node may run all sessions, and each takes one port.</summary>
    public const int MaxSyncs = 64;

    /// <summary>A session listens on the first free TCP port from this one to <see cref="LastPort"/>.</summary>
    public const int FirstPort = 7500;

    public const int LastPort = 7599;

    public required SyncMode Mode { get; init; }

    /// <summary>Gets the endpoints. Under a one-way rule, the first is the source.</summary>
    public required ImmutableArray<SyncEndpointSpec> Endpoints { get; init; }

    /// <summary>Gets whether it syncs continuously instead of on its job's schedule.</summary>
    public bool IsMonitor { get; init; }

    /// <summary>Gets the patterns of the paths to exclude.</summary>
    public ImmutableArray<string> Exclude { get; init; } = [];

    /// <summary>Gets the account of the endpoints that name none; null for the default of jobs.</summary>
    public string? User { get; init; }

    /// <summary>Gets how long overwritten and deleted files are kept.</summary>
    public TimeSpan KeepVersions { get; init; } = TimeSpan.FromDays(30);

    /// <summary>Gets the most bytes of kept versions on one file system; null for a fifth of its size.</summary>
    [Upgrades.SinceFormat(3)]
    public long? KeepSize { get; init; }

    public SyncBrakeSpec Brake { get; init; } = new();

    public bool Locking { get; init; }

    /// <summary>Gets whether owners and ACLs are copied as numbers, instead of by name.</summary>
    [Upgrades.SinceFormat(NamesFormat)]
    public bool NumericIds { get; init; }

    public bool Equals(SyncSpec? other) =>
        other is not null
        && (Mode, IsMonitor, User, KeepVersions, KeepSize, Brake, Locking)
            == (other.Mode, other.IsMonitor, other.User, other.KeepVersions, other.KeepSize, other.Brake, other.Locking)
        && Endpoints.SequenceEqual(other.Endpoints)
        && NumericIds == other.NumericIds
        && Exclude.SequenceEqual(other.Exclude);

    public override int GetHashCode() => HashCode.Combine(Mode, Endpoints.Length, IsMonitor);
}

/// <summary>A directory on either a machine or the current owner of a role.</summary>
public sealed record SyncEndpointSpec(
    string Name,
    string Path,
    NodeName? Node = null,
    RoleName? Role = null,
    string? User = null
)
{
    public const int MembershipFormat = 5;

    /// <summary>
    /// Gets the ID that it got when it joined the sync; null if it joined before <see cref="MembershipFormat"/>. Its
    /// index stores the ID, and is retired once the sync has another one (ADR 171).
    /// </summary>
    [Upgrades.SinceFormat(MembershipFormat)]
    public string? Membership { get; init; }

    /// <summary>Gets how often its path, node or role has changed since it joined; null if never.</summary>
    [Upgrades.SinceFormat(MembershipFormat)]
    public int? Moves { get; init; }
}

/// <summary>The limits above which a sync holds its changes for confirmation.</summary>
public sealed record SyncBrakeSpec(bool Enabled = true, int MaxDeletions = 1000, int MaxPercent = 50);
