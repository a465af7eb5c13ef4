using System.Security.Cryptography;
using Holdfast.Protection.Images;
using Holdfast.Protection.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Volumes;

/// <summary>Copies a disk to the start of another, then reads the copy back and compares it.</summary>
public static class DiskCopy
{
    private const int BufferBytes = 4 << 20;

    public static bool IsSameDisk(string one, string other) =>
        (FileStat.Of(LinuxPath.Of(one), follow: true), FileStat.Of(LinuxPath.Of(other), follow: true)) is var (a, b)
        && ((a.Device, a.Inode) == (b.Device, b.Inode) || (a.DeviceNumber != 0 && a.DeviceNumber == b.DeviceNumber));

    /// <summary>Returns whether the first device is a partition of the second.</summary>
    public static bool IsPartitionOf(string partition, string disk) =>
        (VolumeCalls.Stat(partition), VolumeCalls.Stat(disk))
            is ({ IsBlockDevice: true } part, { IsBlockDevice: true } whole)
        && BytePaths.Resolve($"/sys/dev/block/{part.DeviceNumberMajor}:{part.DeviceNumberMinor}") is { } entry
        && Path.GetDirectoryName(entry)
            == BytePaths.Resolve($"/sys/dev/block/{whole.DeviceNumberMajor}:{whole.DeviceNumberMinor}");

    /// <summary>Returns the SHA-256 of the source, in hexadecimal. The caller has checked the target.</summary>
    /// <param name="progress">Counts each byte twice: when it is copied, and when it is verified.</param>
    /// <exception cref="HoldfastException"><c>volume.*</c>.</exception>
    public static string Run(string source, string target, IProgress<ImageProgress> progress, CancellationToken token)
    {
        using var input = VolumeSource.Open(source);
        var (length, done) = (input.Length, 0L);
        var buffer = new byte[BufferBytes];

        // A file keeps its size, like a device.
        using var output = VolumeTarget.Open(target, Math.Max(length, (long)VolumeCalls.Stat(target).Size));
        var copied = Hash(
            (offset, part) =>
            {
                input.Read(offset, part.Span);
                output.Write(offset, part.Span);
            }
        );
        output.Flush();
        output.DropCache();
        return Hash((offset, part) => output.Read(offset, part.Span)) == copied
            ? copied
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "volume.copy-differs",
                $"{target} does not hold what was copied to it from {source}.",
                "Check the target disk and the kernel log, and that nothing else writes to it."
            );

        string Hash(Action<long, Memory<byte>> fill)
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            for (var offset = 0L; offset < length; offset += BufferBytes)
            {
                token.ThrowIfCancellationRequested();
                var part = buffer.AsMemory(0, (int)Math.Min(BufferBytes, length - offset));
                fill(offset, part);
                hash.AppendData(part.Span);
                progress.Report(new(done += part.Length, 2 * length));
            }

            return Convert.ToHexStringLower(hash.GetHashAndReset());
        }
    }
}
