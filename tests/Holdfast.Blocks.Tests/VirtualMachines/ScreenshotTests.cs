using System.Buffers.Binary;
using System.IO.Compression;
using Holdfast.Blocks.VirtualMachines;

namespace Holdfast.Blocks.Tests.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class ScreenshotTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(257)]
    public void The_PNG_has_the_same_pixels_with_and_without_a_palette(int colors)
    {
        byte[] rgb = [.. Enumerable.Range(0, 40 * 30).SelectMany(i => BitConverter.GetBytes(i % colors)[..3])];

        var png = Screenshot.FromPpm([.. "P6\n40 30\n255\n"u8, .. rgb]).ToPng();

        using var rows = new MemoryStream();
        using (var zlib = new ZLibStream(new MemoryStream(Chunk(png, "IDAT"u8)), CompressionMode.Decompress))
            zlib.CopyTo(rows);
        var samples = rows.ToArray().Chunk((int)rows.Length / 30).SelectMany(row => row[1..]);
        var palette = colors > 256 ? null : Chunk(png, "PLTE"u8).Chunk(3).ToArray();
        Assert.Equal(rgb, palette is null ? samples : samples.SelectMany(index => palette[index]));
        Assert.Equal("49454E44AE426082", Convert.ToHexString(png[^8..])); // IEND with its well-known CRC.
    }

    [Fact]
    public void A_screen_that_does_not_compress_is_scaled_down_to_the_limit()
    {
        var noise = new byte[801 * 601 * 3];
        new Random(69).NextBytes(noise);

        var png = new Screenshot(801, 601, noise).ToPng(maxBytes: 48 << 10);

        Assert.InRange(png.Length, 1, 48 << 10);
        Assert.Equal(100, BinaryPrimitives.ReadInt32BigEndian(Chunk(png, "IHDR"u8)));
    }

    private static byte[] Chunk(byte[] png, ReadOnlySpan<byte> type)
    {
        var at = png.AsSpan().IndexOf(type);
        return png[(at + 4)..][..BinaryPrimitives.ReadInt32BigEndian(png.AsSpan(at - 4))];
    }
}
