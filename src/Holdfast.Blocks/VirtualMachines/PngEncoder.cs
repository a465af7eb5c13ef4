using System.Buffers.Binary;
using System.IO.Compression;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>Writes PNG. qemu's own encoder cannot scale, and has no palette to keep a text console small.</summary>
internal static class PngEncoder
{
    private const byte TrueColor = 2;
    private const byte IndexedColor = 3;

    public static byte[] Encode(Screenshot image)
    {
        var indexed = TryIndex(image.Rgb.Span);
        var header = new byte[13];
        BinaryPrimitives.WriteInt32BigEndian(header, image.Width);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(4), image.Height);
        (header[8], header[9]) = (8, indexed is null ? TrueColor : IndexedColor);

        using var png = new MemoryStream();
        png.Write([0x89, .. "PNG\r\n\x1a\n"u8]);
        WriteChunk(png, [.. "IHDR"u8, .. header]);
        if (indexed is { Palette: var palette })
            WriteChunk(png, [.. "PLTE"u8, .. palette]);
        var rows = indexed is { Pixels: var pixels } ? pixels : image.Rgb.Span;
        WriteChunk(png, [.. "IDAT"u8, .. Compress(rows, image.Height)]);
        WriteChunk(png, "IEND"u8);
        return png.ToArray();
    }

    /// <summary>Returns null for an image with more than 256 colors.</summary>
    private static (byte[] Palette, byte[] Pixels)? TryIndex(ReadOnlySpan<byte> rgb)
    {
        Dictionary<int, byte> indexes = [];
        List<byte> palette = [];
        var pixels = new byte[rgb.Length / 3];
        for (var i = 0; i < pixels.Length; i++)
        {
            var pixel = rgb.Slice(i * 3, 3);
            var color = pixel[0] << 16 | pixel[1] << 8 | pixel[2];
            if (indexes.TryGetValue(color, out pixels[i]))
                continue;
            if (indexes.Count > byte.MaxValue)
                return null;
            pixels[i] = (byte)indexes.Count;
            indexes.Add(color, pixels[i]);
            palette.AddRange(pixel);
        }

        return ([.. palette], pixels);
    }

    private static byte[] Compress(ReadOnlySpan<byte> rows, int height)
    {
        using var compressed = new MemoryStream();
        using (var zlib = new ZLibStream(compressed, CompressionLevel.Optimal))
        {
            for (var stride = rows.Length / height; !rows.IsEmpty; rows = rows[stride..])
            {
                zlib.WriteByte(0); // The row is not filtered.
                zlib.Write(rows[..stride]);
            }
        }

        return compressed.ToArray();
    }

    private static void WriteChunk(MemoryStream png, ReadOnlySpan<byte> typeAndData)
    {
        Span<byte> number = stackalloc byte[4];
        BinaryPrimitives.WriteInt32BigEndian(number, typeAndData.Length - 4);
        png.Write(number);
        png.Write(typeAndData);
        BinaryPrimitives.WriteUInt32BigEndian(number, Crc32(typeAndData));
        png.Write(number);
    }

    private static uint Crc32(ReadOnlySpan<byte> data)
    {
        var crc = uint.MaxValue;
        foreach (var value in data)
        {
            crc ^= value;
            for (var bit = 0; bit < 8; bit++)
                crc = (crc >> 1) ^ (crc & 1) * 0xEDB88320;
        }

        return ~crc;
    }
}
