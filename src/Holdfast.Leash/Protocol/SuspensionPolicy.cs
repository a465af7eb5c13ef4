namespace Holdfast.Leash.Protocol;

/// <summary>Lets the leash suspend roles at the deadline instead of killing them (leases rules 26 and 27).</summary>
/// <param name="Limit">How long after the deadline suspended roles are killed. Zero turns suspension off.</param>
/// <param name="FencedMounts">The mounts and reservations that may stay. Any other prevents a suspension.</param>
public sealed record SuspensionPolicy(TimeSpan Limit, string[] FencedMounts)
{
    /// <summary>
    /// The file system type of a shared volume's mount. Among <see cref="FencedMounts"/>, it says that the volumes'
    /// servers refuse a lost node's writes before its roles start elsewhere (leases rule 29).
    /// </summary>
    public const string SharedVolumes = "fuse.holdfast-volume";
}
