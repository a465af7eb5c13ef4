namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>Why a copy needs a full resync.</summary>
public enum CopyDoubt
{
    /// <summary>Nothing shows that it is unchanged since it left.</summary>
    Unproven,

    /// <summary>It lacks writes that it once had.</summary>
    RolledBack,

    /// <summary>It was written to while it was away.</summary>
    Modified,

    /// <summary>It is blank, or holds another file system.</summary>
    OtherData,
}
