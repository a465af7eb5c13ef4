namespace Holdfast.Leash.Protocol;

/// <summary>Lets the leash suspend roles at the deadline instead of killing them (leases rules 26 and 27).</summary>
/// <param name="Limit">How long after the deadline suspended roles are killed. Zero turns suspension off.</param>
/// <param name="FencedMounts">The mounts and reservations that may stay. Any other prevents a suspension.</param>
public sealed record SuspensionPolicy(TimeSpan Limit, string[] FencedMounts);
