using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Finds out in a dry run whether the target can take the files. It writes nothing.</summary>
public sealed class RestoreTargetCheck
{
    private const int WriteAndSearch = 3; // W_OK | X_OK

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _bytesByDirectory = [];

    /// <summary>Fails as the real run would, if a directory neither exists nor can be created.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.target</c>.</exception>
    public static void RequireCreatable(string directory)
    {
        if (BytePaths.IsDirectory(directory))
            return;
        if (WhyNotWritable(NearestExisting(BytePaths.Absolute(directory))) is { } cause)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "restore.target",
                $"Cannot create '{directory}': {cause}.",
                "Choose another target."
            );
    }

    /// <summary>Checks the target of an image or a database, and returns the warnings.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.target</c>.</exception>
    public static List<string> OfWhole(string target, long bytes)
    {
        RequireCreatable(target);
        return new RestoreTargetCheck { _bytesByDirectory = { [target] = bytes } }.Warnings();
    }

    /// <summary>Counts a file that the restore would create. Safe to call from several threads.</summary>
    public void Add(string file, long bytes)
    {
        var directory = Path.GetDirectoryName(file) is { Length: > 0 } parent ? parent : ".";
        lock (_gate)
            _bytesByDirectory[directory] = _bytesByDirectory.GetValueOrDefault(directory) + bytes;
    }

    /// <summary>These are no errors: sparse or compressed files need less, and an owner can change a mode.</summary>
    public List<string> Warnings()
    {
        var directories = _bytesByDirectory
            .ToLookup(entry => NearestExisting(BytePaths.Absolute(entry.Key)), entry => entry.Value)
            .Where(directory => BytePaths.IsDirectory(directory.Key))
            .ToList();
        List<string> warnings = [];
        if (directories.Select(one => WhyNotWritable(one.Key)).FirstOrDefault(why => why is not null) is { } cause)
            warnings.Add($"The restore may fail: {cause}.");
        foreach (var fileSystem in directories.GroupBy(directory => DeviceOf(directory.Key)))
        {
            var (path, needed) = (fileSystem.First().Key, fileSystem.Sum(directory => directory.Sum()));
            if (FreeBytes(path) is { } free && free < needed)
                warnings.Add(
                    $"The data may not fit: the new files have {ByteSize.Describe(needed)}, "
                        + $"and {NameText.ForPeople(path)} has {ByteSize.Describe(free)} free."
                );
        }

        return warnings;
    }

    private static string NearestExisting(string path)
    {
        while (Access(path, mode: 0) != 0 && Path.GetDirectoryName(path) is { } parent)
            path = parent;
        return path;
    }

    private static string? WhyNotWritable(string path) =>
        !BytePaths.IsDirectory(path) ? $"{NameText.ForPeople(path)} is not a directory"
        : Access(path, WriteAndSearch) is not 0 and var errno
            ? $"{Environment.UserName} cannot write to {NameText.ForPeople(path)} "
                + $"({Marshal.GetPInvokeErrorMessage(errno)})"
        : null;

    private static unsafe int Access(string path, int mode)
    {
        fixed (byte* bytes = ByteText.Encode(path + '\0'))
            return LibC.faccessat(LibC.AtCurrentDirectory, bytes, mode, 0) == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    private static ulong DeviceOf(string directory)
    {
        using var opened = Descriptor.OpenAt(
            LibC.AtCurrentDirectory,
            LinuxPath.Of(directory).Terminated,
            LibC.PathOnly,
            0
        );
        return FileStat.Of(opened).Device;
    }

    // Some file systems report no size, and .NET cannot name a path that is not UTF-8.
    private static long? FreeBytes(string directory) =>
        new DriveInfo(directory) is { IsReady: true, TotalSize: > 0 } disk ? disk.AvailableFreeSpace : null;
}
