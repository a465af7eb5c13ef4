using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>A replicated disk: key <c>disks/{name}</c> (ADR 160).</summary>
public sealed record DiskRecord
{
    public const int SinceFormat = 4;

    /// <summary>Gets the version of this record's format. A later one makes the record unreadable.</summary>
    public int Version
    {
        get;
        init => field = value == 1 ? value : throw new FormatException($"Version {value} needs a later release.");
    } = 1;

    public required string Name { get; init; }

    /// <summary>Gets the TCP port on both nodes, which is also the minor number of the DRBD device.</summary>
    public required int Port { get; init; }

    /// <summary>Gets the store's generation in which the states of the copies were recorded.</summary>
    public required int Generation { get; init; }

    public required ImmutableArray<DiskReplica> Copies
    {
        get;
        init =>
            field =
                value is [var one, var other] && one.Node != other.Node
                    ? value
                    : throw new FormatException("A replicated disk has two copies on different nodes.");
    }

    /// <summary>Gets the node that was promoted last, until it has seen both copies agree after its demotion.</summary>
    public NodeName? Primary { get; init; }

    /// <summary>Gets the logical sector size of both devices.</summary>
    public int SectorBytes { get; init; }

    /// <summary>Gets the UUID of an adopted file system. External metadata does not identify the data device.</summary>
    public string? AdoptedUuid { get; init; }

    /// <summary>Gets the interval between online comparisons; null for none.</summary>
    public TimeSpan? VerifyEvery { get; init; }

    public DateTimeOffset? VerifyDue { get; init; }

    public DateTimeOffset? VerifiedAt { get; init; }

    /// <summary>Gets how much the last comparison found to differ, until a resync has overwritten it.</summary>
    public long DifferingBytes { get; init; }

    public DiskReplica? On(NodeName node) => Copies.FirstOrDefault(copy => copy.Node == node);

    public DiskReplica PeerOf(NodeName node) => Copies.First(copy => copy.Node != node);

    public DiskRecord With(NodeName node, DiskReplica copy) => this with { Copies = Copies.Replace(On(node)!, copy) };

    public DiskRecord With(NodeName node, ReplicaState state, DateTimeOffset now)
    {
        var copy = On(node)!;
        var until =
            state == ReplicaState.Current ? null
            : copy.State == ReplicaState.Current ? now
            : copy.CurrentUntil;
        return With(node, copy with { State = state, CurrentUntil = until });
    }

    /// <summary>Makes one copy the only current one.</summary>
    public DiskRecord WithOnly(NodeName node, DateTimeOffset now)
    {
        var (next, peer) = (With(node, ReplicaState.Current, now), PeerOf(node));
        return peer.State == ReplicaState.Failed ? next : next.With(peer.Node, ReplicaState.Outdated, now);
    }

    /// <summary>A store that went back may have missed a takeover, so it proves nothing (leases rule 17).</summary>
    public DiskRecord AsOf(int generation) =>
        generation == Generation
            ? this
            : this with
            {
                Generation = generation,
                Copies =
                [
                    .. Copies.Select(copy =>
                        copy.State == ReplicaState.Failed ? copy : copy with { State = ReplicaState.Unconfirmed }
                    ),
                ],
            };
}
