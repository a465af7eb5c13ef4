using System.ComponentModel;
using System.Globalization;
using Holdfast.Agent.Resources.Disks;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>The first block of DRBD 8.4's metadata. Unlike drbdmeta, this reads any device, also one in use.</summary>
/// <param name="Id">The device UUID, which is the ID of a copy.</param>
/// <param name="IsAhead">Whether it has a bitmap UUID, which DRBD keeps until its peer has caught up.</param>
internal sealed record DrbdSuperblock(string Id, bool IsConsistent, bool IsAhead)
{
    /// <summary>DRBD's generation of a new device. Any other peer resynchronizes it in full.</summary>
    public const ulong NoGeneration = 4;

    private const int Length = 4096;
    private const uint CleanMagic = 0x8374026b;
    private const uint UncleanMagic = 0x8374026c;

    public bool HasForgotten { get; private init; }

    /// <summary>Gets whether it is still where the device ended before it was enlarged.</summary>
    public bool IsMisplaced { get; private init; }

    /// <summary>Returns null if the device has none, is missing or cannot be read.</summary>
    public static DrbdSuperblock? Find(string device, bool isExternal, int minor)
    {
        try
        {
            using var reader = new DirectReader(device);
            if (isExternal)
                return Parse(reader.Read(0, Length));
            if (Parse(ReadEnd(reader, reader.Bytes)) is { } found)
                return found;
            return FormerBytes(minor) is { } bytes && Parse(ReadEnd(reader, bytes)) is { } misplaced
                ? misplaced with
                {
                    IsMisplaced = true,
                }
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return null;
        }
    }

    public bool Is(string? id) => Id.Equals(id, StringComparison.OrdinalIgnoreCase);

    private static byte[] ReadEnd(DirectReader reader, long bytes) =>
        reader.Read((bytes / Length * Length) - Length, Length);

    private static DrbdSuperblock? Parse(ReadOnlySpan<byte> block) =>
        ReadUInt32BigEndian(block[60..]) is CleanMagic or UncleanMagic
            ? new(Convert.ToHexString(block.Slice(40, 8)), (block[59] & 1) != 0, ReadUInt64BigEndian(block[16..]) != 0)
            {
                HasForgotten = ReadUInt64BigEndian(block[8..]) == NoGeneration,
            }
            : null;

    // 'drbdsetup check-resize' writes this file, and 'drbdmeta check-resize' relies on it.
    private static long? FormerBytes(int minor)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/var/lib/drbd/drbd-minor-{minor}.lkbd");
        return
            File.Exists(path)
            && long.TryParse(File.ReadAllText(path).Split('\t')[0], CultureInfo.InvariantCulture, out var bytes)
            ? bytes
            : null;
    }
}
