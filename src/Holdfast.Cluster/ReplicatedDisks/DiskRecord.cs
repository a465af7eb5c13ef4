using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>A replicated disk: key <c>disks/{name}</c> (ADR 160).</summary>
public sealed record DiskRecord
{
    public const int SinceFormat = 4;

    /// <summary>The version that adds evidence, pauses, the rate and a comparison's progress.</summary>
    public const int EvidenceVersion = 2;

    /// <summary>The cluster's record format that allows <see cref="EvidenceVersion"/>.</summary>
    public const int EvidenceFormat = 5;

    /// <summary>Gets the version of this record's format. A later one makes the record unreadable.</summary>
    public int Version
    {
        get;
        init =>
            field = value is 1 or EvidenceVersion
                ? value
                : throw new FormatException($"Version {value} needs a later release.");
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

    /// <summary>Gets how far the comparison that is due has come.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long VerifiedBytes { get; init; }

    /// <summary>Gets the UUID of the file system, as the current copy last showed it.</summary>
    public string? Uuid { get; init; }

    public ResyncPause? Pause { get; init; }

    /// <summary>Gets the most bytes per second for a resync or a comparison; null for the default.</summary>
    public long? ResyncRate { get; init; }

    [JsonIgnore]
    public bool HasEvidence => Version >= EvidenceVersion;

    /// <summary>Upgrades the record. A comparison finds what went wrong while there was no evidence.</summary>
    public DiskRecord WithEvidence(DateTimeOffset now) => this with { Version = EvidenceVersion, VerifyDue = now };

    /// <summary>Whether a copy may be connected, as far as its own data is concerned.</summary>
    public bool HasAdmitted(DiskReplica copy) => !HasEvidence || copy.State == ReplicaState.Current || copy.IsChecked;

    public DiskReplica? On(NodeName node) => Copies.FirstOrDefault(copy => copy.Node == node);

    public DiskReplica PeerOf(NodeName node) => Copies.First(copy => copy.Node != node);

    public DiskRecord With(NodeName node, DiskReplica copy) => this with { Copies = Copies.Replace(On(node)!, copy) };

    public DiskRecord With(NodeName node, ReplicaState state, DateTimeOffset now)
    {
        var copy = On(node)!;
        if (copy.State == state)
            return this;
        copy = copy.WithoutFindings();
        if (state == ReplicaState.Current)
            copy = copy with
            {
                Doubt = null,
                IsZeroed = false,
                Mark = copy.Mark is { } mark ? new(mark.Settled) : null,
            };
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

    /// <summary>Like <see cref="WithOnly"/>, for a peer that has stayed connected and so needs no check.</summary>
    public DiskRecord WithResyncFrom(NodeName node, DateTimeOffset now)
    {
        var next = WithOnly(node, now);
        return next.With(PeerOf(node).Node, next.PeerOf(node) with { Mark = null, IsChecked = HasEvidence });
    }

    /// <summary>Like <see cref="WithOnly"/>, and makes the peer fail its next check.</summary>
    public DiskRecord WithFullResyncFrom(NodeName node, DateTimeOffset now)
    {
        var next = WithOnly(node, now);
        return next.With(
            PeerOf(node).Node,
            next.PeerOf(node) with
            {
                Mark = null,
                IsChecked = false,
                IsZeroed = false,
            }
        );
    }

    /// <summary>A store that went back may have missed a takeover, so it proves nothing (leases rule 17).</summary>
    public DiskRecord AsOf(int generation) =>
        generation == Generation
            ? this
            : this with
            {
                Generation = generation,
                Pause = null,
                Copies =
                [
                    .. Copies.Select(copy =>
                        copy.State == ReplicaState.Failed
                            ? copy
                            : copy.WithoutFindings() with
                            {
                                State = ReplicaState.Unconfirmed,
                                Mark = null,
                                IsZeroed = false,
                            }
                    ),
                ],
            };
}
