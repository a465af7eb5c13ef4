using System.Buffers.Binary;
using System.ComponentModel;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>What the first 4 KiB of a device tell: its file system, and the claim area. Only looks.</summary>
/// <param name="FileSystem"><c>ext2</c>, <c>ext3</c>, <c>ext4</c> or <c>xfs</c>; null when it is none of these.</param>
/// <param name="Uuid">The file system's UUID; empty when <paramref name="FileSystem"/> is null.</param>
/// <param name="HasErrors">Whether the kernel found and marked damage (ext).</param>
/// <param name="IsDirty">Whether only a check can make it consistent: an ext file system without a journal that was not unmounted.</param>
/// <param name="IsCheckDue">Whether the mount count says that a check is due (off by default in mke2fs).</param>
/// <param name="HasMountProtection">Whether multi-mount protection is on, which costs 20 to 45 s after an unclean end.</param>
/// <param name="Claim">The claim area; null when the file system leaves no room for one.</param>
internal sealed record DiskHeader(string? FileSystem, string Uuid, bool HasErrors, bool IsDirty, bool IsCheckDue, bool HasMountProtection, ClaimArea? Claim)
{
    private const int Length = 4096;

    /// <summary>
    /// Whether a check must run before mounting. Not after a mere crash: mounting replays the journal in milliseconds, while a
    /// check would hold up the takeover.
    /// </summary>
    public bool NeedsCheck => HasErrors || IsDirty || IsCheckDue;

    /// <summary>Gets whether it is an ext file system without a journal.</summary>
    public bool LacksJournal { get; init; }

    /// <summary>Reads past the page cache, because another node may have written since this one last looked.</summary>
    /// <exception cref="Win32Exception">It cannot be opened or read.</exception>
    public static DiskHeader Read(string device)
    {
        using var reader = new DirectReader(device);
        var start = new byte[Length];
        reader.Read(0, start);
        return Parse(start);
    }

    internal static DiskHeader Parse(ReadOnlySpan<byte> start)
    {
        if (start.StartsWith("XFSB"u8)) return new DiskHeader("xfs", FormatUuid(start.Slice(32, 16)), false, false, false, false, Claim: null);

        // The ext superblock, at byte 1024 whatever the block size.
        var super = start[1024..];
        ushort Half(ReadOnlySpan<byte> from, int offset) => BinaryPrimitives.ReadUInt16LittleEndian(from[offset..]);
        uint Word(ReadOnlySpan<byte> from, int offset) => BinaryPrimitives.ReadUInt32LittleEndian(from[offset..]);
        if (Half(super, 56) != 0xef53) return new DiskHeader(null, "", false, false, false, false, Claim: null);

        var (state, compatible, incompatible, readOnlyCompatible) = (Half(super, 58), Word(super, 92), Word(super, 96), Word(super, 100));
        var hasJournal = (compatible & 0x4) != 0;
        var (mounts, mostMounts) = (Half(super, 52), (short)Half(super, 54));
        const uint ext4Incompatible = 0x40 | 0x80 | 0x200; // extents, 64bit, flex_bg
        const uint ext4ReadOnly = 0x8 | 0x10 | 0x20 | 0x40 | 0x400; // huge_file, uninit_bg, dir_nlink, extra_isize, metadata_csum
        var type = (incompatible & ext4Incompatible) != 0 || (readOnlyCompatible & ext4ReadOnly) != 0 ? "ext4" : hasJournal ? "ext3" : "ext2";

        return new DiskHeader(
            type,
            FormatUuid(super.Slice(104, 16)),
            HasErrors: (state & 0x2) != 0,
            IsDirty: !hasJournal && (state & 0x1) == 0,
            IsCheckDue: mostMounts > 0 && mounts >= mostMounts,
            HasMountProtection: (incompatible & 0x100) != 0,
            DiskClaim.Read(start[DiskClaim.Offset..])) { LacksJournal = !hasJournal };
    }

    private static string FormatUuid(ReadOnlySpan<byte> uuid) => new Guid(uuid, bigEndian: true).ToString("D");
}
