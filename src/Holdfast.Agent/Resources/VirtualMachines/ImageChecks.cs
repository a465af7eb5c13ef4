using Holdfast.Cluster.Naming;
using Holdfast.Linux.Qemu;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Checks the image files of a new guest on a node. Each method returns the problem, or null.</summary>
internal static class ImageChecks
{
    public static string? CheckDisk(string path, NodeName node) => Check(path, node, image =>
        {
            var magic = new byte[4];
            var isQcow2 =
                RandomAccess.Read(image, magic, 0) == magic.Length && magic is [(byte)'Q', (byte)'F', (byte)'I', 0xFB];
            if (isQcow2 != (DiskImage.FromName(path).Format == DiskImage.Qcow2))
                return isQcow2
                    ? $"{path} is a qcow2 image; rename it to end in .qcow2."
                    : $"{path} is not a qcow2 image; give a raw image another extension.";

            var length = RandomAccess.GetLength(image);
            return isQcow2 || RawImageAlignment.Fits(path, length)
                ? null
                : $"{path} has {length} bytes, but on this storage qemu can write a raw image only if its size is a "
                    + $"multiple of 4 KiB; pad it: truncate -s %4096 {Quote(path)}";
        });

    public static string? CheckCdRom(string path, NodeName node) =>
        Check(path, node, image => RandomAccess.GetLength(image) == 0 ? $"{path} is empty." : null);

    private static string Quote(string path) => $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string? Check(string path, NodeName node, Func<SafeFileHandle, string?> checkContent)
    {
        try
        {
            using var image = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return checkContent(image);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return $"there is no file {path} on node {node}; every possible owner must see the same file at this path.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return $"{path} cannot be read on node {node}: {error.Message}";
        }
    }
}
