using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.VirtualMachines;

/// <summary>Uses the VM disks in a snapshot of files as images. A selected disk is the snapshot with only its record.</summary>
public static class VmSnapshot
{
    /// <summary>Returns the disks of one VM in boot order, or the snapshot itself if it is an image or a machine.</summary>
    /// <param name="selector">A role, the path of a disk, or nothing for the only VM.</param>
    /// <exception cref="HoldfastException"><c>vm-backup.choose-disk</c>.</exception>
    public static IReadOnlyList<Snapshot> SelectDisks(Snapshot snapshot, string selector)
    {
        var all = VmDiskRecord.Of(snapshot);
        if (selector.Length == 0 && (all.Count == 0 || snapshot.Facts.IsMachine))
            return [snapshot];
        var disks = all.Where(disk => selector.Length == 0 || selector == disk.Role || selector == disk.Path).ToList();
        if (disks.DistinctBy(disk => disk.Role).Count() != 1)
            throw Choose(snapshot);
        return
        [
            .. from disk in disks
            orderby disk.Index
            select snapshot with
            {
                Facts = snapshot.Facts with { IsMachine = false, VmDisks = [disk.ToFact()] },
            },
        ];
    }

    /// <inheritdoc cref="SelectDisks"/>
    public static Snapshot SelectDisk(Snapshot snapshot, string selector) =>
        SelectDisks(snapshot, selector) is [var only] ? only : throw Choose(snapshot);

    public static VmDiskRecord? SelectedDisk(Snapshot snapshot) =>
        !snapshot.Facts.IsMachine && VmDiskRecord.Of(snapshot) is [var only] ? only : null;

    /// <summary>The argument that selects it again.</summary>
    public static string NameOf(Snapshot snapshot) =>
        SelectedDisk(snapshot) is { } disk ? $"{snapshot.ShortId}:{disk.Path}" : snapshot.ShortId;

    /// <summary>Opens the snapshot's only disk; null if it has none.</summary>
    /// <exception cref="HoldfastException"><c>vm-backup.choose-disk</c>, <c>image.damaged</c>, or the vault's error.</exception>
    public static async Task<StoredImage?> FindImageAsync(
        IBlobSource source,
        Snapshot snapshot,
        CancellationToken cancellationToken
    ) =>
        SelectedDisk(SelectDisk(snapshot, "")) is { } disk
            ? StoredImage.OfBlobs(
                $"{snapshot.Tree}:{disk.Path}",
                disk.Layout,
                await VmDiskFile.LoadAsync(source, snapshot.Tree, disk, cancellationToken)
            )
            : null;

    /// <summary>Returns null unless the snapshot has a regular file at this path.</summary>
    public static async Task<Node?> FindFileAsync(
        IBlobSource source,
        Snapshot snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var node = await TreePath.FindAsync(source, snapshot.Tree, path, cancellationToken);
            return node is { Type: NodeType.File, IsUnreadable: false } ? node : null;
        }
        catch (HoldfastException error) when (error.Code == "snapshot.path-missing")
        {
            return null;
        }
    }

    private static HoldfastException Choose(Snapshot snapshot)
    {
        var machines = VmDiskRecord
            .Of(snapshot)
            .GroupBy(disk => disk.Role, disk => disk.Path)
            .Select(role => ByteText.ToPrintable($"{role.Key} ({string.Join(", ", role)})"));
        return new(
            ErrorKind.Invalid,
            "vm-backup.choose-disk",
            $"Snapshot {snapshot.ShortId} holds the disks of {string.Join(" and ", machines)}.",
            $"Name one disk as {snapshot.ShortId}:PATH. 'holdfast vm start' also takes {snapshot.ShortId}:ROLE."
        );
    }
}
