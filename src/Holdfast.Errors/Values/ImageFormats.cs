namespace Holdfast;

/// <summary>The formats of disk image files, as users name them.</summary>
public static class ImageFormats
{
    public const string Raw = "raw";
    public const string Qcow2 = "qcow2";
    public const string Vmdk = "vmdk";
    public const string Vhdx = "vhdx";
    public const string Vhd = "vhd";

    /// <summary>The stream-optimized VMDK that ESXi imports. It is only written.</summary>
    public const string StreamVmdk = "vmdk-stream";

    public static IReadOnlyList<string> All { get; } = [Raw, Qcow2, Vmdk, Vhdx, Vhd];

    public static IReadOnlyList<string> Exported { get; } = [Raw, Qcow2, Vhdx, Vmdk, StreamVmdk];

    public static IReadOnlyList<string> SectorSizes { get; } = ["512", "4096"];

    /// <summary>Returns the format that a file's name states, or null. Unlike the content, a guest cannot change it.</summary>
    public static string? FromName(string path) =>
        path.EndsWith("-flat.vmdk", StringComparison.OrdinalIgnoreCase)
            ? Raw
            : Path.GetExtension(path).ToUpperInvariant() switch
            {
                ".RAW" => Raw,
                ".QCOW2" => Qcow2,
                ".VMDK" => Vmdk,
                ".VHDX" or ".AVHDX" => Vhdx,
                ".VHD" or ".AVHD" => Vhd,
                _ => null,
            };
}
