namespace Holdfast.Vault.Copying;

/// <summary>Something that a seed lacks.</summary>
public abstract record SeedGap
{
    private SeedGap()
    {
    }

    /// <summary>The vault has nothing to copy.</summary>
    public sealed record NoSnapshot : SeedGap
    {
        public override string ToString() => "the vault has no usable snapshot";
    }

    /// <summary>A node without a base.</summary>
    public sealed record NoBaseOfNode(string Node) : SeedGap
    {
        public override string ToString() => $"node {Node} has no full backup";
    }

    /// <summary>A shared volume without a base.</summary>
    /// <param name="Cluster">The cluster that lacks one, if only a volume of that name in another cluster has one.</param>
    public sealed record NoBaseOfVolume(string Volume, string? Cluster = null) : SeedGap
    {
        public override string ToString() => $"shared volume {Volume}{(Cluster is null ? "" : $" of cluster {Cluster}")} has no full backup";
    }

    /// <summary>A chain whose snapshots all lack data or are dated in the future.</summary>
    /// <param name="Reason">Why its newest snapshot is not usable.</param>
    public sealed record NoUsableSnapshot(string Chain, string Reason) : SeedGap
    {
        public override string ToString() => $"{Chain} has no usable snapshot ({Reason})";
    }
}
