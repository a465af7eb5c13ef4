using System.Collections.Immutable;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <summary>What identifies the data of each resource type, and how a node reads it.</summary>
internal static class ResourceData
{
    /// <summary>Gets an entry for every type. A type without a kind needs a reason.</summary>
    public static IReadOnlyDictionary<string, DataKind?> KindByType { get; } =
        new Dictionary<string, DataKind?>
        {
            ["disk"] = DataKind.FileSystem,
            ["postgresql"] = DataKind.Database,
            ["fleet-server"] = DataKind.Fleet,
            ["vault-server"] = DataKind.Vaults,
            ["virtual-machine"] = DataKind.DiskImages,

            // Like an image, its target is a path that must not be blank. Older builds can read this kind.
            [InstantRestoreType.TypeName] = DataKind.DiskImages,

            // Their data is on a disk that they depend on.
            ["shared-volume"] = null,
            ["file-share"] = null,

            // Its worker checks each run. A sync has no vault, and its brake holds an empty or replaced endpoint.
            ["job"] = DataKind.JobVault,

            // It reports a lost history itself. It must start regardless, because it sends the alerts.
            ["management"] = null,

            // They serve a snapshot, and fail without it.
            ["snapshot-mount"] = null,
            ["iscsi-target"] = null,
            ["snapshot-vm"] = null,

            // Only the program knows its data, but its open files show where that is.
            ["process"] = DataKind.DataPlaces,
            ["script"] = DataKind.DataPlaces,
            ["service"] = DataKind.DataPlaces,
            ["ocf"] = DataKind.DataPlaces,

            // They have no data besides their configuration.
            ["ip-address"] = null,
            ["network-name"] = null,
            ["files"] = null,
        };

    /// <summary>Whether a record is about this resource. That of an instant restore has its target as the ID.</summary>
    public static bool Applies(DataRecord record, ResourceSpec resource) =>
        record.Kind == KindByType[resource.Type]
        && (
            resource.Type != InstantRestoreType.TypeName || record.Ids.Contains(RecoveryResourceType.StateOf(resource))
        );

    /// <summary>Says what a start without the recorded data does, after a space; empty if that is obvious.</summary>
    public static string DescribeEmptyStart(ResourceSpec resource) =>
        resource.Type == InstantRestoreType.TypeName
            ? " A start without that data restores the old backup again, which lacks all later changes."
            : "";

    /// <summary>Whether an ID names a raw image. Unlike qcow2, that looks new once its guest discards it.</summary>
    public static bool IsRawImage(DataKind kind, string id) =>
        kind == DataKind.DiskImages && DiskImage.FromName(id).Format != DiskImage.Qcow2;

    /// <summary>Returns the raw images of a record that exist, but are blank.</summary>
    public static async Task<string[]> FindDiscardedAsync(DataRecord record, CancellationToken cancellationToken)
    {
        var discarded = record.Ids.Where(id =>
            IsRawImage(record.Kind, id)
            && new FileInfo(id) is { Exists: true, Length: > 0 }
            && ImageContent.HasData(id) == false
        );
        try
        {
            return await Task.Run(discarded.ToArray, cancellationToken).WaitAsync(cancellationToken);
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>Reads the IDs of a resource's data on this node.</summary>
    /// <param name="expected">The recorded IDs, at which a search may stop.</param>
    /// <returns>No IDs if there is no data; null if that cannot be told, which never prevents a start.</returns>
    public static async Task<ImmutableArray<string>?> ReadAsync(
        ResourceSpec resource,
        ImmutableArray<string> expected,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // Storage can hang, and a stop must not wait for it.
            return await Task.Run(ReadIdsAsync, cancellationToken).WaitAsync(cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return null;
        }

        async Task<ImmutableArray<string>?> ReadIdsAsync()
        {
            switch (KindByType[resource.Type])
            {
                case DataKind.FileSystem:
                    var device = await DeviceIdReader.FindAsync(resource.RequiredText("device"), cancellationToken);
                    return device?.Uuid is { } uuid ? [uuid] : null;
                case DataKind.Fleet:
                    return DirectoryIdReader.ReadFleet(resource.RequiredText("path"));
                case DataKind.Vaults:
                    return DirectoryIdReader.ReadVaults(resource.RequiredText("path"), expected);
                case DataKind.DiskImages when resource.Type == InstantRestoreType.TypeName:
                    var target = RecoveryResourceType.StateOf(resource);
                    return InstantRestoreType.HasData(target) ? [target] : [];
                case DataKind.DiskImages:
                    var images = resource.Phrases("disks");
                    return [.. images.Where(image => ImageContent.HasData(image) ?? expected.Contains(image))];
                default:
                    return null;
            }
        }
    }
}
