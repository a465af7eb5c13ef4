using System.Buffers.Binary;
using System.Numerics;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

/// <summary>A durable bitmap whose bits are only ever set. Thread safe.</summary>
/// <remarks>
/// It is updated in place, in sectors that a disk writes atomically and that each have a checksum. A wrong checksum
/// is therefore damage. In a log it could also be a torn append, and dropping a record that was in fact durable would
/// let hydration overwrite a user's data.
/// </remarks>
internal sealed class HydrationMap : IDisposable
{
    private const int Version = 1;
    private const int SectorBytes = 512;
    private const int PayloadBytes = SectorBytes - sizeof(uint);
    private const int VersionAt = 8;
    private const int ManifestChecksumAt = 12;

    private readonly Lock _lock = new();
    private readonly Lock _flushLock = new();
    private readonly Descriptor _file;
    private readonly byte[] _content;
    private readonly HashSet<int> _dirty = [];

    private HydrationMap(Descriptor file, byte[] content) => (_file, _content) = (file, content);

    private static ReadOnlySpan<byte> Magic => "HFIRBMAP"u8;

    public static void Create(string path, Manifest manifest)
    {
        var content = new byte[SectorCount(manifest) * SectorBytes];
        Magic.CopyTo(content);
        BinaryPrimitives.WriteInt32LittleEndian(content.AsSpan(VersionAt), Version);
        manifest.Checksum.CopyTo(content, ManifestChecksumAt);
        for (var sector = 0; sector < SectorCount(manifest); sector++)
            Seal(content, sector);
        DurableFile.Write(path, content, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    public static HydrationMap Open(string path, Manifest manifest)
    {
        var content = File.Exists(path) ? File.ReadAllBytes(path) : [];
        if (content.Length < SectorBytes || !content.AsSpan().StartsWith(Magic))
            throw HydrationErrors.Damaged(path, "is missing or is not a map");
        if (BinaryPrimitives.ReadInt32LittleEndian(content.AsSpan(VersionAt)) is not Version and var version)
            throw HydrationErrors.TooNew(path, version);
        if (
            content.Length != SectorCount(manifest) * SectorBytes
            || !content.AsSpan(ManifestChecksumAt).StartsWith(manifest.Checksum)
        )
            throw HydrationErrors.Damaged(path, "does not match its manifest");
        for (var sector = 0; sector < content.Length / SectorBytes; sector++)
        {
            if (
                BinaryPrimitives.ReadUInt32LittleEndian(Sector(content, sector)[PayloadBytes..]) != Crc(content, sector)
            )
                throw HydrationErrors.Damaged(path, $"has a wrong checksum in sector {sector}");
        }

        var file = Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, LibC.WriteOnly, 0);
        if (LibC.fsync(file.Number) == 0) // A killed process may have left its last bits in the page cache.
            return new(file, content);
        using (file)
            throw LinuxError.Last("sync");
    }

    public bool IsSet(long bit)
    {
        lock (_lock)
            return (_content[ByteOf(bit)] & (1 << (int)(bit % 8))) != 0;
    }

    /// <summary>Sets a bit in memory. Any thread's next flush can store it, so it must be true already.</summary>
    public void Set(long bit)
    {
        lock (_lock)
        {
            _content[ByteOf(bit)] |= (byte)(1 << (int)(bit % 8));
            _dirty.Add(ByteOf(bit) / SectorBytes);
        }
    }

    /// <summary>Makes all bits durable that were set before the call.</summary>
    public void Flush()
    {
        lock (_flushLock)
        {
            var sectors = TakeDirty();
            try
            {
                foreach (var (sector, bytes) in sectors)
                    _file.Write(bytes, (long)sector * SectorBytes);
                if (sectors.Count > 0 && LibC.fdatasync(_file.Number) != 0)
                    throw LinuxError.Last("sync");
            }
            catch (LinuxError)
            {
                lock (_lock)
                    _dirty.UnionWith(sectors.Keys);
                throw;
            }
        }
    }

    public void Dispose() => _file.Dispose();

    private Dictionary<int, byte[]> TakeDirty()
    {
        lock (_lock)
        {
            var sectors = _dirty.ToDictionary(sector => sector, sector => Seal(_content, sector).ToArray());
            _dirty.Clear();
            return sectors;
        }
    }

    private static int SectorCount(Manifest manifest) => (int)(manifest.Bits / 8 / PayloadBytes) + 2;

    private static int ByteOf(long bit) => (int)((bit / 8 / PayloadBytes + 1) * SectorBytes + bit / 8 % PayloadBytes);

    private static Span<byte> Sector(byte[] content, int sector) => content.AsSpan(sector * SectorBytes, SectorBytes);

    private static Span<byte> Seal(byte[] content, int sector)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(Sector(content, sector)[PayloadBytes..], Crc(content, sector));
        return Sector(content, sector);
    }

    // The seed makes a zeroed or misplaced sector invalid.
    private static uint Crc(byte[] content, int sector)
    {
        var crc = ~(uint)sector;
        foreach (var value in Sector(content, sector)[..PayloadBytes])
            crc = BitOperations.Crc32C(crc, value);
        return crc;
    }
}
