using System.Text.Json.Serialization;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using Holdfast.Cluster.Voting;

namespace Holdfast.Cluster.Settings;

/// <summary>What holds for the whole cluster: key <c>settings/cluster</c>.</summary>
public sealed record ClusterSettings
{
    private const int PredecessorsFormat = 3;

    /// <summary>Gets the id, made once by <c>cluster create</c>.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the name people gave it.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the name of the timing profile.</summary>
    public required string Profile { get; init; }

    /// <summary>Gets the generation of the store: grows when the store is restored from a backup, never taken from the backup (leases rule 17).</summary>
    public required int Generation { get; init; }

    /// <summary>Gets the format of the records: no node may run a build that does not read it (<see cref="RecordFormat"/>).</summary>
    public int Format { get; init; } = RecordFormat.First;

    /// <summary>Gets when a node that comes and goes is put into quarantine. The default is after more than 3 losses in 1 hour, for 30 minutes.</summary>
    public QuarantinePolicy Quarantine { get; init => field = value ?? QuarantinePolicy.Default; } = QuarantinePolicy.Default;

    /// <summary>Gets the maintenance that the whole cluster is in; null when in none.</summary>
    public Maintenance? Maintenance { get; init; }

    /// <summary>Gets whether <c>cluster stop</c> keeps the roles offline. Their own desired states are unchanged.</summary>
    [SinceFormat(2)]
    public bool Stopped { get; init; }

    /// <summary>Gets whether failed roles without a quarantine of their own are retried. Set when a cluster is created.</summary>
    [SinceFormat(2)]
    public bool RetryFailedRoles { get; init; }

    /// <summary>Gets the clusters that this one was restored from, directly or through others; null for none.</summary>
    [SinceFormat(PredecessorsFormat)]
    public IReadOnlyList<ClusterPredecessor>? Predecessors { get; init; }

    /// <summary>Gets the recoveries that went back, also in the predecessors, the oldest first.</summary>
    [SinceFormat(RecoveryFork.SinceFormat)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RecoveryFork>? Forks { get; init; }

    /// <summary>Gets how many nodes vote; null in an upgraded cluster until its number is recorded.</summary>
    [SinceFormat(VoterPolicy.SinceFormat)]
    public VoterPolicy? Voters { get; init; }

    public ClusterSettings WithForks(IEnumerable<RecoveryFork> more) =>
        (Forks ?? []).UnionBy(more, fork => fork.At).OrderBy(fork => fork.At).ToList() is [_, ..] all
            ? this with { Forks = [.. all.TakeLast(RecoveryFork.MostKept)] }
            : this;

    /// <summary>Records that a backup of another cluster is restored into this one, if the record format allows it.</summary>
    public ClusterSettings Succeeding(ClusterSettings former, DateTimeOffset now)
    {
        ClusterPredecessor[] all = [new(former.Id, now), .. former.Predecessors ?? [], .. Predecessors ?? []];
        return Format < PredecessorsFormat
            ? this
            : WithForks(former.Forks ?? []) with
            {
                Predecessors = [.. all.Where(one => one.Id != Id).DistinctBy(one => one.Id)],
            };
    }
}
