using System.Text.Json.Serialization;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>One of the two copies of a replicated disk.</summary>
public sealed record DiskReplica
{
    public required NodeName Node { get; init; }

    /// <summary>Gets 16 hexadecimal digits, which are also in DRBD's metadata as the device UUID.</summary>
    public required string Id { get; init; }

    public required string Device { get; init; }

    /// <summary>Gets the device with DRBD's metadata; null if that is at the end of <see cref="Device"/>.</summary>
    public string? Metadata { get; init; }

    /// <summary>Gets the IP address for replication.</summary>
    public required string Address { get; init; }

    public ReplicaState State { get; init; }

    /// <summary>Gets when it stopped being current; null while it is, or if it never was.</summary>
    public DateTimeOffset? CurrentUntil { get; init; }

    /// <summary>Gets the error that keeps its node from running it.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets how far its journal must have come; null if that is not known.</summary>
    public JournalMark? Mark { get; init; }

    /// <summary>Gets whether its node has compared it with the record since it stopped being current.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsChecked { get; init; }

    /// <summary>Gets what that check found, while the copy is unconfirmed.</summary>
    public CopyEvidence? Found { get; init; }

    public CopyDoubt? Doubt { get; init; }

    /// <summary>Gets whether it is new and all zeros, as the other copy was before it got its file system.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsZeroed { get; init; }

    /// <summary>Gets the state in which an administrator has allowed its promotion although DRBD refuses it.</summary>
    public DrbdDisk? ForcedState { get; init; }

    /// <summary>Drops what holds only for as long as <see cref="State"/> does not change.</summary>
    internal DiskReplica WithoutFindings() => this with { IsChecked = false, Found = null, ForcedState = null };
}
