using System.Security.Cryptography;
using Holdfast.Linux.Files;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Hydration;

/// <summary>A file whose content comes from the vault.</summary>
/// <param name="Link">The name of its hard link in the links directory of its target.</param>
/// <param name="Target">The index of that target.</param>
/// <param name="Path">Where it was at first; only for messages.</param>
/// <param name="Offsets">The start of each chunk, and the file's size.</param>
internal sealed record ManifestFile(
    int Link,
    int Target,
    string Path,
    (long Seconds, int Nanoseconds) Modified,
    BlobId[] Blobs,
    long[] Offsets
);

/// <summary>The immutable list of the chunks to hydrate.</summary>
/// <param name="Checksum">The SHA-256 that ends the file, and that ties the map to it.</param>
internal sealed record Manifest(IReadOnlyList<ManifestFile> Files, byte[] Checksum)
{
    private const int Version = 1;

    private static ReadOnlySpan<byte> Magic => "HFIRMANI"u8;

    /// <summary>Gets the size of the map: a bit for each chunk, and one for each file.</summary>
    public long Bits => Files.Sum(file => file.Blobs.Length + 1L);

    /// <summary>Writes the map and then the manifest.</summary>
    public static void Create(string path, string mapPath, IReadOnlyList<ManifestFile> files)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        Span<byte> id = stackalloc byte[BlobId.Length];
        writer.Write(Magic);
        writer.Write(Version);
        writer.Write(files.Count);
        foreach (var file in files)
        {
            writer.Write(file.Link);
            writer.Write(file.Target);
            writer.Write(ByteText.ToPrintable(file.Path));
            writer.Write(file.Modified.Seconds);
            writer.Write(file.Modified.Nanoseconds);
            writer.Write(file.Blobs.Length);
            for (var chunk = 0; chunk < file.Blobs.Length; chunk++)
            {
                file.Blobs[chunk].CopyTo(id);
                writer.Write(id);
                writer.Write((int)(file.Offsets[chunk + 1] - file.Offsets[chunk]));
            }
        }

        var checksum = SHA256.HashData(Written(content));
        writer.Write(checksum);
        HydrationMap.Create(mapPath, new(files, checksum));
        DurableFile.Write(path, Written(content), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    public static Manifest Read(string path)
    {
        var bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        var length = bytes.Length - SHA256.HashSizeInBytes;
        if (length < Magic.Length + sizeof(int) || !bytes.AsSpan().StartsWith(Magic))
            throw HydrationErrors.Damaged(path, "is missing or is not a manifest");
        using var reader = new BinaryReader(new MemoryStream(bytes, Magic.Length, length - Magic.Length));
        if (reader.ReadInt32() is not Version and var version)
            throw HydrationErrors.TooNew(path, version);
        if (!SHA256.HashData(bytes.AsSpan(0, length)).AsSpan().SequenceEqual(bytes.AsSpan(length)))
            throw HydrationErrors.Damaged(path, "has a wrong checksum");

        var files = new ManifestFile[reader.ReadInt32()];
        for (var index = 0; index < files.Length; index++)
            files[index] = ReadFile(reader);
        return new(files, bytes[length..]);
    }

    private static ReadOnlySpan<byte> Written(MemoryStream stream) => stream.GetBuffer().AsSpan(0, (int)stream.Length);

    private static ManifestFile ReadFile(BinaryReader reader)
    {
        var (link, target, path) = (reader.ReadInt32(), reader.ReadInt32(), reader.ReadString());
        var modified = (reader.ReadInt64(), reader.ReadInt32());
        var blobs = new BlobId[reader.ReadInt32()];
        var offsets = new long[blobs.Length + 1];
        Span<byte> id = stackalloc byte[BlobId.Length];
        for (var chunk = 0; chunk < blobs.Length; chunk++)
        {
            reader.BaseStream.ReadExactly(id);
            blobs[chunk] = new(id);
            offsets[chunk + 1] = offsets[chunk] + reader.ReadInt32();
        }

        return new(link, target, path, modified, blobs, offsets);
    }
}
