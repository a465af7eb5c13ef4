namespace Holdfast.Linux.Qemu;

/// <summary>An image file and its format.</summary>
public sealed record DiskImage(string Path, string Format)
{
    public const string Qcow2 = "qcow2";

    /// <summary>The format is never probed: a guest could write a qcow2 header that names a file of the host.</summary>
    public static DiskImage FromName(string path) =>
        new(path, path.EndsWith($".{Qcow2}", StringComparison.Ordinal) ? Qcow2 : "raw");
}
