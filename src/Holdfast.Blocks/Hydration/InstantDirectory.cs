using Holdfast.Blocks.State;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Hydration;

/// <summary>The life cycle of an instant restore on disk. Changes need the lock of the state directory.</summary>
public sealed class InstantDirectory
{
    private const string FinishedAttribute = UnfinishedRestore.FinishedAttribute;
    private const UnixFileMode OwnerFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private InstantDirectory(string target) => Target = target;

    /// <summary>Gets the main target, as an absolute path without symbolic links.</summary>
    public string Target { get; }

    public string StatePath => Path.Join(Target, UnfinishedRestore.DirectoryName);

    /// <summary>Gets whether the skeleton is complete. From then on the files may have been changed.</summary>
    public bool IsBuilt =>
        !File.Exists(DataFile(HydrationMarkers.Building))
        && (File.Exists(ManifestPath) || Directory.Exists(Main.FilesPath));

    public bool IsHydrated => File.Exists(DataFile(HydrationMarkers.Hydrated));

    public bool IsUnpinned => File.Exists(DataFile(HydrationMarkers.Unpinned));

    public InstantRecord? Record =>
        File.Exists(RecordPath) ? InstantRecord.Parse(File.ReadAllBytes(RecordPath), RecordPath) : null;

    internal string DataPath => Path.Join(StatePath, "recovery-data");

    internal string ManifestPath => DataFile("manifest");

    internal string MapPath => DataFile("map");

    private TargetDirectory Main => new(Target, id: "");

    private string RecordPath => DataFile("restore.json");

    /// <summary>Opens a target that need not exist, and detaches the mounts that a killed server left.</summary>
    /// <exception cref="HoldfastException"><c>recovery.running</c> or <c>restore.state-*</c>.</exception>
    public static InstantDirectory Open(string target)
    {
        var directory = new InstantDirectory(TargetMounts.Uncover(target));
        if (!Directory.Exists(directory.Target))
            return directory;
        TargetDirectory.RequireTrusted(directory.Target);
        TargetDirectory.EmptyTrash(directory.Target);
        return directory;
    }

    /// <summary>Finds the stopped restore of a target or a state directory; null if there is none.</summary>
    public static InstantDirectory? Find(string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var target = Path.GetFileName(path) == UnfinishedRestore.DirectoryName ? Path.GetDirectoryName(path)! : path;
        var found = TargetMounts.IsMounted(target) || UnfinishedRestore.IsIn(target) ? Open(target) : null;
        return found is not null && StateDirectory.Exists(found.StatePath) ? found : null;
    }

    /// <exception cref="HoldfastException"><c>restore.target-not-empty</c>.</exception>
    public void RequireEmpty()
    {
        if (TargetDirectory.FindEntry(Target, allowHidden: true) is { } entry)
            throw HydrationErrors.NotEmpty(Target, entry);
    }

    /// <summary>Refuses a resume that would hide files which were written to a target meanwhile.</summary>
    /// <exception cref="HoldfastException"><c>restore.target-not-empty</c>.</exception>
    public void RequireNothingToHide()
    {
        foreach (var target in RequireTargets())
        {
            if (target.ListBare() is { Count: > 0 } names)
                throw HydrationErrors.WouldHide(target.Path, names);
        }
    }

    /// <summary>Tells whether a finished target has none of the names left that it was restored with.</summary>
    public bool IsEmptied(InstantRecord finished) =>
        finished.Names is { Count: > 0 } names && !Main.ListBare().Select(ByteText.ToPrintable).Intersect(names).Any();

    /// <summary>Returns the restore whose files are in place in the target, or null.</summary>
    public InstantRecord? FindFinished()
    {
        if (UnfinishedRestore.IsIn(Target) || TargetDirectory.FindEntry(Target, allowHidden: false) is null)
            return null;
        var path = LinuxPath.Of(Target);
        var attribute = ExtendedAttributes.Of(path).FirstOrDefault(one => one.Name == FinishedAttribute);
        var record = attribute is null ? null : InstantRecord.Parse(attribute.Value, $"{Target}: {attribute.Name}");
        return record?.Inode == FileStat.Of(path).Inode ? record : null;
    }

    /// <summary>Moves the files of a hydrated, unmounted restore into place, and deletes its state.</summary>
    /// <param name="warn">Is told of other files in a target. They are kept.</param>
    public void Finish(Action<string>? warn = null)
    {
        TargetDirectory.RequireTrusted(Target);
        if (!IsHydrated)
            throw new InvalidOperationException("Hydration is not complete.");
        if (!File.Exists(DataFile(HydrationMarkers.Moved)))
        {
            var targets = RequireTargets();
            foreach (var target in targets)
                target.RequireRoom();
            if (!File.Exists(DataFile(HydrationMarkers.Moving)))
            {
                foreach (var target in targets.Where(target => target.ListBare().Count > 0))
                    warn?.Invoke(
                        HydrationErrors.ForeignFiles(target.Path, target.ListBare()).Message + " That is kept."
                    );
                HydrationMarkers.Set(DataPath, HydrationMarkers.Moving);
            }

            // The main target opens last: a database must not start without its tablespaces.
            foreach (var target in targets.Reverse())
                target.MoveIn();
            HydrationMarkers.Set(DataPath, HydrationMarkers.Moved);
        }

        MarkFinished(Record!);
        foreach (var target in Targets().Reverse().Where(target => target.IsClaimed))
            target.RemoveHidden();
    }

    /// <summary>Deletes the files, with all changes, and the state. A hydrated restore is finished instead.</summary>
    /// <returns>The other targets in which its files were not found, perhaps because a disk is not mounted.</returns>
    public IReadOnlyList<string> Discard()
    {
        if (IsHydrated)
        {
            Finish();
            return [];
        }

        var missing = Targets().Skip(1).Where(target => !target.IsClaimed).Select(target => target.Path).ToList();
        DiscardOtherTargets();
        Main.Reopen();
        Main.RemoveHidden();
        return missing;
    }

    /// <summary>Deletes the skeleton of a restore that was never in use, but not the state directory.</summary>
    public void Abandon()
    {
        DurableFolder.TryRemove(ManifestPath);
        DiscardOtherTargets();
        if (Record is { } record)
            new TargetDirectory(Target, record.Id).Release();
    }

    internal void Save(InstantRecord record) => DurableFile.Write(RecordPath, record.ToJson(), OwnerFile);

    internal void DiscardOtherTargets()
    {
        foreach (var target in Targets().Skip(1).Where(target => target.IsClaimed))
        {
            target.Reopen();
            target.RemoveHidden();
        }
    }

    /// <summary>Returns all targets, the main one first, and fails if one is not there.</summary>
    internal IReadOnlyList<TargetDirectory> RequireTargets()
    {
        var targets = Targets();
        if (targets.Count == 0)
            throw HydrationErrors.Damaged(RecordPath, "is missing");
        return targets.FirstOrDefault(target => !target.IsClaimed) is not { } missing
            ? targets
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "restore.target-missing",
                $"The instant restore at {Target} has files in {missing.Path}, but they are not there.",
                "Mount the disk of that directory and run the command again."
            );
    }

    private IReadOnlyList<TargetDirectory> Targets()
    {
        if (Record is not { } record)
            return [];
        foreach (var path in record.OtherTargets)
        {
            if (Directory.Exists(TargetMounts.Uncover(path)))
                TargetDirectory.RequireTrusted(path);
        }

        return [.. record.OtherTargets.Prepend(Target).Select(path => new TargetDirectory(path, record.Id))];
    }

    private string DataFile(string name) => Path.Join(DataPath, name);

    private unsafe void MarkFinished(InstantRecord record)
    {
        using var target = Descriptor.OpenToRead(LinuxPath.Of(Target), directory: true);
        // ext4 keeps all attributes of a file in one block.
        var names = TargetDirectory.ListBare(target).Select(ByteText.ToPrintable).Where(name => name[0] != '.');
        var sample = names
            .Where(name => name.Length <= 40 && name.All(char.IsAscii))
            .Order(StringComparer.Ordinal)
            .Take(24);
        var json = (record with { OtherTargets = [], Inode = FileStat.Of(target).Inode, Names = [.. sample] }).ToJson();
        fixed (byte* name = LinuxPath.Of(FinishedAttribute).Terminated)
        fixed (byte* value = json)
        {
            // Without the attribute the files are as good, but a later start fails with "not empty".
            if (
                LibC.fsetxattr(target.Number, name, value, (nuint)json.Length, 0) != 0
                && LinuxError.Last("setxattr") is { Number: not (Errno.NotSupported or Errno.NotPermitted) } error
            )
                throw error;
        }
    }
}
