using System.Collections.Immutable;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Data;

/// <summary>
/// The IDs that say where a program keeps its data (ADR 180). Besides these constants, each is a directory outside the
/// role's disks. A record begins when the program is first seen to use such a disk.
/// </summary>
public static class DataPlaces
{
    public const int SinceFormat = 5;

    /// <summary>The program has a file open on a disk of its role.</summary>
    public const string Disk = "disk";

    /// <summary>The program is a known database server, whose data directory is on such a disk.</summary>
    public const string DatabaseOnDisk = "database";

    public static bool HasDisk(RoleSpec role) => role.Resources.Any(resource => resource.Type is "disk" or "ocf");

    public static bool UsesDisk(ImmutableArray<string> found) => found.Contains(Disk) || found.Contains(DatabaseOnDisk);

    public static bool IsDatabase(DataRecord? record) =>
        record is { Kind: DataKind.DataPlaces } && record.Ids.Contains(DatabaseOnDisk);

    /// <summary>A program need not keep a file open on the disk, and may have used other places beside it.</summary>
    public static bool Match(DataRecord record, ImmutableArray<string> found) =>
        UsesDisk(found) || found.All(record.Ids.Contains);
}
