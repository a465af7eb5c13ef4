using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>What a capture does with the dirty bitmaps of one disk.</summary>
/// <remarks>
/// A bitmap is named after its chain and the checkpoint at which it began, and records until it is removed. It is removed
/// only when the chain names another checkpoint as its base, so a backup that fails loses no change.
/// </remarks>
/// <param name="Base">The bitmap with the changes since the previous backup; null if everything must be read.</param>
/// <param name="Next">The bitmap to add.</param>
internal sealed record BitmapPlan(string? Base, string Next, bool IsPersistent, IReadOnlyList<string> Remove)
{
    /// <summary>How many bitmaps of other chains are kept. Those of deleted jobs are the oldest, and go first.</summary>
    public const int MaxOthers = 14;

    private const string Prefix = "holdfast-1-";
    private const int ChainDigits = 16;

    /// <param name="since">The checkpoint of the chain's previous backup, if any.</param>
    /// <param name="checkpoint">The new checkpoint. Checkpoints sort by time.</param>
    public static BitmapPlan Of(GuestDisk disk, string chain, string? since, string checkpoint)
    {
        // With the path, a file that was renamed to another disk's name does not bring a matching bitmap.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{chain}\n{disk.Path}")));
        var own = $"{Prefix}{hash[..ChainDigits]}-";
        var ours = disk.Bitmaps.Where(bitmap => IsOurs(bitmap) && bitmap.Name.Length > own.Length).ToList();
        var trusted = ours.Where(bitmap =>
                bitmap is { IsUsable: true, IsRecording: true } && !(bitmap.IsPersistent && disk.HasSnapshots)
            )
            .Select(bitmap => bitmap.Name)
            .ToList();
        var basis = trusted.Find(name => name == own + since);
        var others = trusted
            .Where(name => !name.StartsWith(own, StringComparison.Ordinal))
            .OrderByDescending(name => name[own.Length..], StringComparer.Ordinal)
            .Take(MaxOthers);
        return new(
            basis,
            own + checkpoint,
            disk is { Format: DiskImage.Qcow2, HasSnapshots: false },
            [.. ours.Select(bitmap => bitmap.Name).Except(others).Where(name => name != basis)]
        );
    }

    /// <summary>The bitmaps that a live migration must send. Persistent ones travel in the file.</summary>
    /// <remarks>qemu fails a migration that names a disk with any unusable bitmap.</remarks>
    public static IEnumerable<string> ToMigrate(GuestDisk disk) =>
        disk.Bitmaps.All(bitmap => bitmap.IsUsable)
            ? disk.Bitmaps.Where(bitmap => IsOurs(bitmap) && !bitmap.IsPersistent).Select(bitmap => bitmap.Name)
            : [];

    private static bool IsOurs(DirtyBitmap bitmap) => bitmap.Name.StartsWith(Prefix, StringComparison.Ordinal);
}
