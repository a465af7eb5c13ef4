using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Linux.Files;
using Holdfast.Protection.Patterns;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Replaces or erases the files of a stopped VM on a node (ADR 170). Both can be repeated.</summary>
internal sealed class VmFiles(IReadOnlyList<string> files, TimeProvider time)
{
    /// <summary>The hidden subcommand of <c>holdfast recover</c> by which a job runs this.</summary>
    public const string Command = "vm-files";

    // A shared volume releases the locks of a qemu on another node shortly after it has exited.
    private static readonly TimeSpan LockLimit = TimeSpan.FromSeconds(10);

    /// <summary>Where a file is in the recovery directory of a name. That is beside it, so a rename moves it.</summary>
    public static string PathIn(string name, string file) =>
        Path.Join(PathParts.Parent(file), LayoutVm.RecoveryDirectory, name, Path.GetFileName(file));

    public static List<string> DirectoriesOf(IEnumerable<string> files, string name) =>
        [.. files.Select(file => PathParts.Parent(PathIn(name, file))).Distinct()];

    /// <param name="source">The name of the recovery directories with the new files.</param>
    /// <param name="kept">The name of those for the present files; null if they were erased.</param>
    /// <exception cref="HoldfastException">Codes <c>recover.file-in-use</c>, <c>recover.files-changed</c>.</exception>
    public async Task ReplaceAsync(string source, string? kept, CancellationToken cancellationToken)
    {
        var keptIn = kept is null ? [] : DirectoriesOf(files, kept);
        var pending = files.Where(file => File.Exists(PathIn(source, file))).ToList();
        foreach (var file in files.Except(pending))
        {
            // The directories are created before the first move.
            if (!File.Exists(file) || !keptIn.TrueForAll(Directory.Exists))
                throw Changed($"{PathIn(source, file)} is missing.");
        }

        var present = pending.FindAll(File.Exists);
        await WhileUnusedAsync(present, Move, cancellationToken);
        foreach (var directory in DirectoriesOf(files, source).Where(Directory.Exists))
        {
            if (!Directory.EnumerateFileSystemEntries(directory).Any())
                Directory.Delete(directory);
        }

        // All old files leave before a new one arrives, so that the VM cannot start on disks of mixed times.
        void Move()
        {
            foreach (var directory in keptIn)
                DurableFolder.Sync(Directory.CreateDirectory(directory).Parent!.FullName, ifSupported: true);
            foreach (var file in present)
            {
                if (kept is null)
                    File.Delete(file);
                else
                    Rename(file, PathIn(kept, file));
            }

            foreach (var file in pending)
                Rename(PathIn(source, file), file);
        }
    }

    /// <exception cref="HoldfastException">Code <c>recover.file-in-use</c>.</exception>
    public Task EraseAsync(CancellationToken cancellationToken)
    {
        var present = files.Where(File.Exists).ToList();
        return WhileUnusedAsync(present, () => present.ForEach(File.Delete), cancellationToken);
    }

    private static SafeFileHandle Open(string file) =>
        File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

    private static void Rename(string from, string to)
    {
        if (!DurableFolder.TryRename(from, to))
            throw Changed($"{to} already exists.");
        DurableFolder.Sync(PathParts.Parent(to), ifSupported: true);
        DurableFolder.Sync(PathParts.Parent(from), ifSupported: true);
    }

    private static HoldfastException Changed(string cause) =>
        new(
            ErrorKind.Conflict,
            "recover.files-changed",
            $"The VM's files are not as the recovery left them: {cause}",
            "Cancel the recovery, and run it again."
        );

    /// <summary>A qemu would go on writing to a file that was moved. The locks find one, and keep it out.</summary>
    private async Task WhileUnusedAsync(List<string> present, Action change, CancellationToken cancellationToken)
    {
        List<SafeFileHandle> locked = [];
        try
        {
            var begun = time.GetTimestamp();
            foreach (var file in present)
            {
                locked.Add(Open(file));
                while (!RecordLock.TryExclude((int)locked[^1].DangerousGetHandle()))
                {
                    if (time.GetElapsedTime(begun) > LockLimit)
                        throw new HoldfastException(
                            ErrorKind.Conflict,
                            "recover.file-in-use",
                            $"{file} is in use, so it was not replaced.",
                            "Stop the VM or the program that has it open."
                        );
                    await Task.Delay(RoleWatch.Interval, time, cancellationToken);
                }
            }

            change();
        }
        finally
        {
            locked.ForEach(handle => handle.Dispose());
        }
    }
}
