namespace Holdfast.Management.Coverage;

/// <summary>What a vault's listing shows of one item of one policy.</summary>
/// <param name="IsListed">Whether the listing still counts.</param>
/// <param name="Point">The time of the newest usable restore point.</param>
/// <param name="Rpo">The policy's RPO, or else the one that its schedule implies.</param>
public sealed record PolicyCopy(bool IsListed, DateTimeOffset? Point, TimeSpan Rpo)
{
    /// <summary>Gets why there is no such point, as a sentence.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets whether the item's jobs all write to other places, so that their runs prove nothing.</summary>
    public bool IsBypassed { get; init; }

    /// <summary>Gets the last run of each job when the vault was listed, as <c>JOB:RUN</c>.</summary>
    public IReadOnlySet<string> ListedRuns { get; init; } = new HashSet<string>();
}
