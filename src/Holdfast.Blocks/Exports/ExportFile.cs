using System.Security.Cryptography;
using System.Text;
using Holdfast.Blocks.Devices;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Exports;

/// <summary>
/// The file that an export writes. It has its final name from the start, because a VMDK records it, but stays in a
/// hidden directory until it is complete. The next export to the same target reuses a directory left by a crash.
/// </summary>
internal sealed class ExportFile : IDisposable
{
    private readonly ScratchDirectory _directory;
    private readonly string _target;
    private readonly bool _overwrite;

    private ExportFile(ScratchDirectory directory, string target, bool overwrite) =>
        (_directory, _target, _overwrite) = (directory, target, overwrite);

    public string PartialPath => Path.Join(_directory.Path, Path.GetFileName(_target));

    public static void Validate(string target, bool overwrite)
    {
        LockTarget(target, overwrite)?.Dispose();
        if (!Directory.Exists(Path.GetDirectoryName(target)))
            throw Invalid(target, "its directory does not exist");
    }

    public static ExportFile Create(string target, bool overwrite)
    {
        Validate(target, overwrite);
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFileName(target))));
        var path = Path.Join(Path.GetDirectoryName(target), $".holdfast-export-{hash[..16]}");
        var directory = ScratchDirectory.TryCreate(path)
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "export.running",
                $"Another export is writing {target}.",
                $"Wait for it. If none is running, delete {path}."
            );
        return new(directory, target, overwrite);
    }

    public static HoldfastException Invalid(string target, string cause) =>
        new(ErrorKind.Invalid, "export.invalid-target", $"Cannot export to {target}: {cause}.", "Choose another file.");

    /// <summary>Creates the empty file. qemu-img keeps the mode of a file that exists.</summary>
    public void Prepare()
    {
        File.Delete(PartialPath);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        new FileStream(PartialPath, options).Dispose();
    }

    /// <summary>Makes the content durable, and returns the space that it takes.</summary>
    /// <param name="length">The length to cut the file to, if any.</param>
    public long Complete(long? length)
    {
        using var file = File.OpenHandle(PartialPath, access: FileAccess.Write);
        if (length is { } exact)
            RandomAccess.SetLength(file, exact);
        RandomAccess.FlushToDisk(file);
        return LibC.statx(file, "", LibC.AtEmptyPath, LibC.BasicStats, out var status) == 0
            ? (long)status.Blocks * 512
            : RandomAccess.GetLength(file);
    }

    public void Publish(bool keepsAccess)
    {
        using var replaced = LockTarget(_target, _overwrite);
        if (
            keepsAccess
            && replaced is not null
            && LibC.statx(replaced, "", LibC.AtEmptyPath, LibC.BasicStats, out var old) == 0
        )
        {
            _ = LibC.chown(PartialPath, old.User, old.Group); // Only root can give a file away.
            File.SetUnixFileMode(PartialPath, File.GetUnixFileMode(replaced));
        }

        if (replaced is not null)
            File.Move(PartialPath, _target, overwrite: true);
        else if (!DurableFolder.TryRename(PartialPath, _target))
            throw Exists(_target);
        DurableFolder.Sync(Path.GetDirectoryName(_target)!, ifSupported: true);
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>Validates the target, and locks the file that would be replaced, if there is one.</summary>
    private static SafeFileHandle? LockTarget(string target, bool overwrite)
    {
        if (Path.EndsInDirectorySeparator(target))
            throw Invalid(target, "it names a directory");
        if (LibC.statx(LibC.AtCurrentDirectory, target, LibC.AtNoFollow, LibC.BasicStats, out var status) != 0)
            return null;
        if (!status.IsRegularFile)
            throw Invalid(target, "it is not a regular file ('holdfast restore' writes to a device)");
        return overwrite ? ImageFileLock.OpenToReplace(target) : throw Exists(target);
    }

    private static HoldfastException Exists(string target) =>
        new(
            ErrorKind.Conflict,
            "export.target-exists",
            $"{target} already exists. Nothing was changed.",
            "Choose another file, or replace it with --overwrite (in a job, overwrite: on)."
        );
}
