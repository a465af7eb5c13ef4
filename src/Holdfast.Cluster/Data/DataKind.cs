namespace Holdfast.Cluster.Data;

/// <summary>What the IDs of a <see cref="DataRecord"/> are.</summary>
public enum DataKind
{
    /// <summary>The UUID of a disk's file system.</summary>
    FileSystem,

    /// <summary>PostgreSQL's system identifier.</summary>
    Database,

    /// <summary>The ID that a fleet server derives from its master key.</summary>
    Fleet,

    /// <summary>Hashes of the <c>config</c> files of some of the vaults in a directory.</summary>
    Vaults,

    /// <summary>The paths of a guest's disk images that are not blank.</summary>
    DiskImages,

    /// <summary>The IDs of the vaults that a job has used at its location.</summary>
    JobVault,

    /// <summary>Where a program keeps its data: see <see cref="DataPlaces"/>.</summary>
    DataPlaces,
}
