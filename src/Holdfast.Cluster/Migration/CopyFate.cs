namespace Holdfast.Cluster.Migration;

/// <summary>What the target of a live migration does with its paused copy of the guest.</summary>
public enum CopyFate
{
    /// <summary>The guest may have run since the copy was made.</summary>
    Discard,

    /// <summary>The outcome is still open.</summary>
    Keep,

    /// <summary>The target owns the role, and the guest has not run since the copy was made.</summary>
    Resume,
}
