using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Nodes;

/// <summary>What an administrator set a node to, in its record. What is null is as of a node that nobody set anything of.</summary>
public sealed record NodeSettings
{
    /// <summary>The value of <see cref="Vote"/> that excludes a node from voting.</summary>
    public const string NeverVote = "never";

    /// <summary>Gets that nothing is set.</summary>
    public static NodeSettings None { get; } = new();

    /// <summary>Gets what people shall know of it: where it stands, what it is for. One line of at most 200 characters.</summary>
    public string? Description { get; init; }

    /// <summary>Gets how many jobs may have a run at work on it at once; 1 to 100. The default is any number.</summary>
    public int? Jobs { get; init; }

    /// <summary>
    /// Gets how many bytes a second each run on it may send to its vault, and as many that it may read from it; 1 KiB to 1 TiB. The default is as many as it can. A run keeps what
    /// held when it began.
    /// </summary>
    public long? Bandwidth { get; init; }

    /// <summary>Gets the percentage of the disk of its state below which it is unwell; 1 to 50. The default is 5 and less than 1 GiB; a percentage that is set counts alone.</summary>
    public int? DiskFreePercent { get; init; }

    /// <summary>Gets the percentage of its memory below which it is unwell; 1 to 50. The default is 4 and less than 256 MiB; a percentage that is set counts alone.</summary>
    public int? MemoryFreePercent { get; init; }

    /// <summary>Gets how many milliseconds a renewal of its lease may take before it is unwell; 50 to half a lease, which is the default.</summary>
    public int? StoreMilliseconds { get; init; }

    /// <summary>
    /// Gets what switches it off from outside when it was lost with a disk whose role says <c>fence: power</c>: a fence agent and its options, <c>fence_ipmilan ip=10.0.0.7 username=admin</c>;
    /// see <see cref="Fencing.PowerSwitch"/>. The default is nothing. Members only.
    /// </summary>
    public string? Power { get; init; }

    /// <summary>Gets the password for <see cref="Power"/>: when it is set, the password itself, of at most 200 characters; in a node's record only which one it is, never what it is.</summary>
    public string? PowerPassword { get; init; }

    /// <summary>Gets the node's IP address on a second network, which failsafe mode uses too. The default is none. Not for clients.</summary>
    [SinceFormat(2)]
    public string? SecondAddress { get; init; }

    /// <summary>Gets <c>never</c> for a member that must not be chosen as a voter. By default it may be.</summary>
    [SinceFormat(Voting.VoterPolicy.SinceFormat)]
    public string? Vote { get; init; }

    /// <summary>Gets which state of the settings this is: a change that was made of another one is refused. Null for whatever is there; never in a node's record.</summary>
    public string? Revision { get; init; }
}
