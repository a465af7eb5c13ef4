using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>
/// Creates the <see cref="Replacement"/> files of a batch, and renames them once they are on the disk.
/// </summary>
/// <remarks>One sync serves many files. Thread safe.</remarks>
/// <param name="onError">Is told of a file that could not be renamed.</param>
internal sealed class Replacements(
    TargetRoot target,
    RestoreRequest request,
    RestoreLog log,
    Action<RestoredFile, LinuxError> onError
)
{
    private const long MostPendingBytes = 256 << 20;
    private const long MostSpareBytes = 1 << 30;

    private readonly Lock _lock = new();
    private readonly Lazy<HashSet<string>> _mountedNames = new(BindMounts.SourceNames);
    private List<RestoredFile> _pending = [];
    private long _pendingBytes;
    private long _reservedBytes;

    /// <summary>Plans to replace the present file. It is impossible if others depend on that very inode.</summary>
    public Replacement Plan(RestoredFile file, List<Place> places, Descriptor present, FileStat compared) =>
        new(file, places, compared)
        {
            IsImpossible =
                (!Environment.IsPrivilegedProcess && compared.Uid != LibC.geteuid())
                || (!VolumeStat.Of(present).IsShare && FileLease.HasWriters(present.Number))
                || _mountedNames.Value.Contains(file.Node.Name),
            Label = file.Node.ExtendedAttributes.Any(IsLabel)
                ? null
                : ExtendedAttributes.Of(present).FirstOrDefault(IsLabel),
        };

    /// <exception cref="LinuxError">It cannot be created, or would fill the disk.</exception>
    public Descriptor Create(RestoredFile file, CancellationToken token)
    {
        var replacement = file.Replacement!;
        target.Remove(file.Directory, replacement.Name);
        const int Flags = LibC.ReadWrite | LibC.Create | LibC.Exclusive;
        var output = target.Open(file.Directory.Child(replacement.Name), Flags, 0x180);
        try
        {
            replacement.Begin(target, output, () => Reserve(file, output), request.Sparse, token);
            return output;
        }
        catch
        {
            output.Dispose();
            throw;
        }
    }

    /// <summary>Takes a file whose replacement has all its content and metadata.</summary>
    public void Complete(RestoredFile file)
    {
        Release(file.Replacement!);
        lock (_lock)
        {
            _pending.Add(file);
            _pendingBytes += (long)file.Node.Size;
            if (_pendingBytes < MostPendingBytes)
                return;
        }

        Commit();
    }

    /// <summary>Renames the complete ones. After a power cut, a name has either its old content or its new.</summary>
    public void Commit()
    {
        List<RestoredFile> files;
        lock (_lock)
            (files, _pending, _pendingBytes) = (_pending, [], 0);
        var failure = files.Count > 0 && request.Sync ? target.Sync() : null;
        if (failure is not null)
            log.Report(
                "/",
                FileIssueKind.Unreadable,
                $"Could not flush the restored data to disk: {failure}",
                inTarget: true
            );
        foreach (var file in files)
        {
            try
            {
                if (failure is not null)
                    throw new LinuxError(Errno.InputOutput, "sync", "the file was not replaced");
                file.BeforeWrite?.Invoke();
                target.Rename(file.Directory, file.Replacement!.Name, file.Node.Name);
            }
            catch (LinuxError error)
            {
                onError(file, error);
            }
        }
    }

    /// <summary>Removes what has been written of a replacement.</summary>
    public void Discard(RestoredFile file)
    {
        Release(file.Replacement!);
        try
        {
            target.Remove(file.Directory, file.Replacement!.Name);
        }
        catch (LinuxError)
        {
            // It could not be created there either. The caller has the first error.
        }
    }

    private static bool IsLabel(ExtendedAttribute attribute) => attribute.Name == "security.selinux";

    // A second copy of a file must not take the last space from the services on that disk.
    private void Reserve(RestoredFile file, Descriptor output)
    {
        if (file.Found != FoundFile.Own)
            return;
        var (disk, bytes) = (VolumeStat.Of(output), file.Replacement!.Bytes);
        file.Replacement.Reserved = bytes;
        var needed = Interlocked.Add(ref _reservedBytes, bytes) + Math.Min(disk.TotalBytes / 20, MostSpareBytes);
        if (disk.TotalBytes > 0 && disk.FreeBytes < needed)
            throw new LinuxError(Errno.NoSpace, "write");
    }

    private void Release(Replacement replacement)
    {
        Interlocked.Add(ref _reservedBytes, -replacement.Reserved);
        replacement.Reserved = 0;
    }
}
