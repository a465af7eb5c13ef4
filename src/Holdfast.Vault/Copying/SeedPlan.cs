using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Copying;

/// <summary>What a seed holds, or why there can be none yet.</summary>
/// <param name="Snapshots">What goes on the disk, the oldest first.</param>
/// <param name="Bases">The complete backups that every later change builds on.</param>
/// <param name="Gaps">What is missing; empty when the seed is complete.</param>
public sealed record SeedPlan(IReadOnlyList<Snapshot> Snapshots, IReadOnlyList<Snapshot> Bases, IReadOnlyList<SeedGap> Gaps)
{
    /// <summary>Gets sentences about the snapshots that are left out although they are newer than their chain's base.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Refuses an incomplete seed.</summary>
    /// <exception cref="HoldfastException"><c>seed.incomplete</c>, with everything that is missing.</exception>
    public void RefuseIncomplete()
    {
        if (Gaps.Count == 0) return;

        throw new HoldfastException(ErrorKind.Conflict, "seed.incomplete", "The seed would be incomplete: " + string.Join("; ", Gaps.Select(gap => gap.ToString())) + ".",
            "Run a full backup of each listed item ('type: full' in a job), then seed again.");
    }
}
