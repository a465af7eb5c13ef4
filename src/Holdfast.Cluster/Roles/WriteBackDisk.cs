namespace Holdfast.Cluster.Roles;

/// <summary>One disk of a <see cref="WriteBack"/>.</summary>
public sealed record WriteBackDisk(WriteBackOrder Order)
{
    /// <summary>Gets whether its contents are saved before it is written.</summary>
    public bool WantsSafetyCopy { get; init; }

    /// <summary>Gets whether the recovery has read all of the snapshot's data in the order's vault.</summary>
    public bool IsVerified { get; init; }

    public WriteBackStage Stage { get; init; }

    /// <summary>Gets whether an owner has begun to write to it since the role was held.</summary>
    public bool IsChanged { get; init; }

    /// <summary>Gets the snapshot of its contents when the role was held. It is set once, and only before a change.</summary>
    public SafetyCopy? SafetyCopy { get; init; }

    public bool NeedsSafetyCopy() => WantsSafetyCopy && !IsChanged && SafetyCopy is null;

    public bool IsHalfWritten() => IsChanged && Stage != WriteBackStage.Written;
}
