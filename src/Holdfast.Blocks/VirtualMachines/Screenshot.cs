using System.Globalization;
using System.Text;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>The content of a screen, with three bytes per pixel.</summary>
public sealed record Screenshot(int Width, int Height, ReadOnlyMemory<byte> Rgb)
{
    /// <summary>Reads the output of qemu's <c>screendump</c>.</summary>
    public static Screenshot FromPpm(byte[] ppm)
    {
        var header = Encoding.ASCII.GetString(ppm, 0, Math.Min(ppm.Length, 32)).Split(' ', '\n');
        if (header is not ["P6", var columns, var rows, "255", ..])
            throw new InvalidDataException("The screenshot is not a PPM file.");
        var width = int.Parse(columns, CultureInfo.InvariantCulture);
        var height = int.Parse(rows, CultureInfo.InvariantCulture);
        return new(width, height, ppm.AsMemory(ppm.Length - width * height * 3));
    }

    /// <summary>Encodes it, and halves the resolution as often as the size limit requires.</summary>
    public byte[] ToPng(int maxBytes = int.MaxValue)
    {
        var png = PngEncoder.Encode(this);
        return png.Length <= maxBytes || Width < 2 || Height < 2 ? png : Halve().ToPng(maxBytes);
    }

    private Screenshot Halve()
    {
        var (width, height, stride) = (Width / 2, Height / 2, Width * 3);
        var from = Rgb.Span;
        var to = new byte[width * height * 3];
        for (var i = 0; i < to.Length; i++)
        {
            var (y, x) = Math.DivRem(i / 3, width);
            var at = 2 * y * stride + 2 * x * 3 + i % 3;
            to[i] = (byte)((from[at] + from[at + 3] + from[at + stride] + from[at + stride + 3]) / 4);
        }

        return new(width, height, to);
    }
}
