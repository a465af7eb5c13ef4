using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Goes through a snapshot's trees, makes what is no file, and hands the files to batches. Directories get their metadata at the end, from the
/// deepest up: whatever is written in them changes their times.</summary>
internal sealed class RestoreWalk(IRestoreSource vault, TargetRoot? target, RestoreRequest request, RestoreLog log, BackupMeter meter)
{
    private readonly List<Frame> _directories = [];
    private readonly Dictionary<(ulong Device, ulong Inode, int Content), FirstName> _hardLinks = [];
    private readonly List<(LinuxPath Directory, string SnapshotPath, Node Node)> _laterLinks = [];
    private readonly HashSet<(ulong Device, ulong Inode)> _keptLinks = [];
    private readonly List<(Frame Directory, string Name)> _extra = [];
    private ExtraFileRemover? _remover;
    private CancellationToken _stop;
    private RestoreBatch? _batch;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        (_stop, _remover) = (cancellationToken, target is null ? null : new(target, request, log, cancellationToken));
        await WalkAsync(Held(new(LinuxPath.Of(""), "/", null, null, IsMade: true)), request.Tree, isWhole: false, cancellationToken);
        await EndBatchAsync(isLast: true, cancellationToken);
        foreach (var (directory, snapshotPath, node) in _laterLinks) Try(snapshotPath, () => Link(directory, snapshotPath, node));
        DeleteExtra();
        if (_extra.Count > 0)
            log.Report("/", FileIssueKind.Unreadable, $"The vault lacks data, so {Extra(_extra.Count)} kept.");
        for (var at = _directories.Count - 1; at >= 0; at--) Finish(_directories[at]);
        if (!request.DryRun && request.Sync) Try("/", target!.SyncFuseDirectories);
        if (!request.DryRun && request.Sync && target!.Sync() is { } wrong) log.Report("/", FileIssueKind.Unreadable, $"Could not flush the restored data to disk: {wrong}");
    }

    private async ValueTask WalkAsync(Frame frame, BlobId id, bool isWhole, CancellationToken cancellationToken)
    {
        Tree tree;
        try
        {
            tree = request.Prepared?.Take(id) ?? await Tree.LoadAsync(vault, id, cancellationToken);
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            log.Report(frame.SnapshotPath, FileIssueKind.Unreadable, damaged.Message);
            return; // Nor is anything deleted there: nobody knows what should be there.
        }

        var sidecars = await SqliteSidecars.FindUnselectedAsync(
            vault, frame.SnapshotPath, tree, request, cancellationToken);
        frame.Sqlite = target is null ? null : new(target, frame.Path, tree, sidecars, request, log);
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (var saved in tree.Nodes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var node = saved;
            var snapshotPath = SnapshotPaths.Join(frame.SnapshotPath, node.Name);
            if (!NodeNames.IsSafe(node.Name) || !names.Add(node.Name))
            {
                log.Report(frame.SnapshotPath, FileIssueKind.Unreadable, $"Skipped an invalid or duplicate name: '{ByteText.ToPrintable(node.Name)}'.");
                continue;
            }

            var (isSelected, below) = request.Selection.Select(snapshotPath);
            if (isSelected) log.Matches.Add(snapshotPath);
            if (sidecars.Contains(node.Name))
            {
                isSelected = true;
                log.AddedSidecars.Enqueue(snapshotPath);
            }

            if (request.Accounts is { } accounts && (isSelected || below)) node = accounts.Apply(node);
            if (node.IsUnreadable)
            {
                if (isSelected || below) log.Report(snapshotPath, FileIssueKind.Unreadable, node.Error);
            }
            else if (node.Type == NodeType.Directory)
            {
                if (node.Subtree is not { } subtree || (!isSelected && !below)) continue;
                var child = Held(new(frame.Path.Child(node.Name), snapshotPath, node, frame, IsMade: false) { IsSelected = isSelected });
                if (isSelected && !Try(snapshotPath, () => Make(child))) continue;
                if (below) await WalkAsync(child, subtree, isSelected, cancellationToken);
            }
            else if (isSelected)
            {
                meter.Begin(snapshotPath);
                await RestoreAsync(frame, snapshotPath, node, cancellationToken);
            }
        }

        if (frame.Held is not null && (isWhole || frame.Parent is null)) Try(frame.SnapshotPath, () => Delete(frame, frame.Held, names));
        frame.Sqlite = null; // The frame is kept to the end, and must not keep the tree.
    }

    private Frame Held(Frame frame)
    {
        frame.Held = frame.Parent?.Held ?? (request.DeleteIn?.Paths.Contains(ByteText.ToRecorded(frame.SnapshotPath)) == true ? frame : null);
        return frame;
    }

    private async ValueTask RestoreAsync(Frame frame, string snapshotPath, Node node, CancellationToken cancellationToken)
    {
        if (node.Type is NodeType.Socket or NodeType.Unknown) return;
        if (!Try(snapshotPath, () => Make(frame))) return;
        // Before hard links are recorded: another name must not become a link to a file that was not restored.
        if (IsProtected(frame, snapshotPath, node)) return;
        var removeSidecars = frame.Sqlite?.TakeRemoval(node.Name);
        var name = new FirstName(frame.Path, node.Name);
        if (node.Links > 1 && !_hardLinks.TryAdd(IdentityOf(node), name))
        {
            if (removeSidecars is null || Try(snapshotPath, removeSidecars))
                _laterLinks.Add((frame.Path, snapshotPath, node));
            return;
        }

        if (node.Type != NodeType.File)
        {
            name.IsMade = Try(snapshotPath, () => MakeSpecial(frame, snapshotPath, node));
            return;
        }

        var (found, getsAccessList, beforeWrite) = (FoundFile.None, false, removeSidecars);
        if (node.Content is null || !Try(snapshotPath, () =>
        {
            if (!frame.IsNew) found = MakeRoomForFile(frame.Path, node, ref beforeWrite);
            // A database keeps its WAL until its own data arrives, because the vault may fail to deliver that.
            if (found == FoundFile.None || request.DryRun) removeSidecars?.Invoke();
            getsAccessList = GivesAccessList(frame);
        }))
        {
            return;
        }

        _batch ??= new(vault, target!, request, log);
        name.File = new(frame.Path, frame.SnapshotPath, node, found, getsAccessList) { BeforeWrite = beforeWrite };
        _batch.Add(name.File);
        if (_batch.Pieces >= RestoreBatch.MaxPieces) await EndBatchAsync(isLast: false, cancellationToken);
    }

    /// <summary>Whether the overwrite mode forbids touching the entry, or it cannot be examined.</summary>
    private bool IsProtected(Frame frame, string snapshotPath, Node node)
    {
        if (frame.IsNew) return false;
        var isProtected = false;
        if (!Try(snapshotPath, () => isProtected = frame.Sqlite?.Protects(node) ?? IsProtectedByMode())) return true;
        if (isProtected) log.AddSkipped(snapshotPath);
        return isProtected || !Try(snapshotPath, () => RedisRestoreGuard.RequireStopped(target, frame.Path, node.Name));

        bool IsProtectedByMode() =>
            request.Overwrite is not (OverwriteMode.Always or OverwriteMode.IfChanged)
            && request.Overwrite.Protects(node, target?.TryStat(frame.Path.Child(node.Name)));
    }

    private async ValueTask EndBatchAsync(bool isLast, CancellationToken cancellationToken)
    {
        if (_batch is not { } batch) return;
        _batch = null;
        await batch.RunAsync(isLast, _extra.Count > 0 ? DeleteExtra : null, cancellationToken);
    }

    // While a backup runs the inode of a file that is removed may become another file's: only names of one content are names of one file.
    private static (ulong Device, ulong Inode, int Content) IdentityOf(Node node)
    {
        var content = new HashCode();
        content.Add(node.Type);
        foreach (var id in node.Content ?? []) content.Add(id);
        return (node.DeviceId, node.Inode, content.ToHashCode());
    }

    /// <summary>What is there. Whatever has content stays until its replacement is whole.</summary>
    private FoundFile MakeRoomForFile(LinuxPath directory, Node node, ref Action? beforeWrite)
    {
        if (target?.TryStat(directory.Child(node.Name)) is not { } stat) return FoundFile.None;
        if (stat.Type == NodeType.File && stat.Links == 1) return FoundFile.Own;
        // A file with other names is never written to: those may be somebody else's, or of another file of the snapshot. With several names there too it may be as it was.
        if (stat.Type == NodeType.File && node.Links > 1 && _keptLinks.Add((stat.Device, stat.Inode))) return FoundFile.Shared;
        if (stat.Type == NodeType.Directory && request is { DeleteIn: not null, DryRun: false })
            beforeWrite += () => MakeRoom(directory, node.Name, stat);
        else if (stat.Type == NodeType.Directory) MakeRoom(directory, node.Name, stat);
        return FoundFile.Replaced;
    }

    private void MakeRoom(LinuxPath directory, string name, FileStat stat)
    {
        var isDirectory = stat.Type == NodeType.Directory;
        if (isDirectory && request.DeleteIn is not null)
        {
            if (_remover!.Remove(directory, name)) return;
            const string Cause = "a directory with skipped or excluded files is in the way. Move it, and restore again";
            throw new LinuxError(LinuxError.NotEmpty, "replace", Cause);
        }

        if (isDirectory && !request.FindsConflicts && HasEntries(directory.Child(name)))
        {
            const string Cause = "a directory that is not empty is in the way. Move it, and restore again";
            throw new LinuxError(LinuxError.NotEmpty, "replace", Cause);
        }

        if (!request.DryRun) target!.Remove(directory, name, isDirectory ? LibC.AtRemoveDirectory : 0);
    }

    private bool HasEntries(LinuxPath directory)
    {
        try
        {
            return target!.List(directory).Count > 0;
        }
        catch (LinuxError error) when (error.Number == LinuxError.AccessDenied)
        {
            return false; // Its removal needs no read permission, and fails unless it is empty.
        }
    }

    private void MakeSpecial(Frame frame, string snapshotPath, Node node)
    {
        var directory = frame.Path;
        var path = directory.Child(node.Name);
        var found = frame.IsNew ? null : target?.TryStat(path);
        // In a tree that is in use a link must not be gone for a moment because it is made anew as it was.
        var isThere = found is { } there && IsSameLink(directory, node, there);
        log.AddFile(0);
        log.Tell(snapshotPath, isThere ? RestoreActionKind.Keep : found is null ? RestoreActionKind.Create : RestoreActionKind.Update, 0);
        if (!isThere && found is { } stat) MakeRoom(directory, node.Name, stat);
        if (request.DryRun) return;
        if (!isThere)
        {
            if (node.Type == NodeType.SymbolicLink) target!.MakeSymbolicLink(directory, node.Name, node.LinkTarget);
            else target!.MakeNode(directory, node.Name, node);
        }

        using var thing = target!.Open(path, LibC.PathOnly);
        if (MetadataWriter.Apply(thing, isPathOnly: true, node, existed: false, getsAccessList: node.Type != NodeType.SymbolicLink && GivesAccessList(frame)) is { } wrong) log.Report(snapshotPath, FileIssueKind.Metadata, wrong);
        if (node.Type == NodeType.SymbolicLink) target.SetLinkTimes(directory, node.Name, node);
    }

    // One with other names is made anew: those may be somebody else's.
    private bool IsSameLink(LinuxPath directory, Node node, FileStat stat) =>
        node.Type == NodeType.SymbolicLink && stat.Type == node.Type && stat.Links == 1 && target!.LinkTargetOf(directory, node.Name) == node.LinkTarget;

    private void Link(LinuxPath directory, string snapshotPath, Node node)
    {
        var name = _hardLinks[IdentityOf(node)];
        if (!name.IsRestored)
        {
            // What is there in its place is another's content, and would take the place of this one's.
            // Whether the vault is at fault was counted with the first name.
            var original = ByteText.ToPrintable(name.Directory.Child(name.Name).Text);
            var message = $"It is a hard link to '{original}', which could not be restored.";
            log.Report(snapshotPath, FileIssueKind.Unreadable, message, inTarget: true);
            return;
        }

        var first = target?.TryStat(name.Directory.Child(name.Name));
        var found = target?.TryStat(directory.Child(node.Name));
        var isThere = found is { } there && first is { } other && (there.Inode, there.Device) == (other.Inode, other.Device);
        log.AddFile(0);
        log.Tell(snapshotPath, isThere ? RestoreActionKind.Keep : found is null ? RestoreActionKind.Create : RestoreActionKind.Update, 0);
        if (!isThere && found is { } stat) MakeRoom(directory, node.Name, stat);
        if (isThere || request.DryRun) return;
        target!.MakeHardLink(directory, node.Name, name.Directory, name.Name);
    }

    private void Make(Frame frame)
    {
        if (frame.IsMade) return;
        Make(frame.Parent!);
        var found = frame.Parent!.IsNew ? null : target?.TryStat(frame.Path);
        if (found is { Type: NodeType.Directory } && UnfinishedRestore.IsIn($"{request.Target}/{frame.Path.Text}"))
            throw new LinuxError(Errno.Busy, "restore", $"{UnfinishedRestore.Explanation}. Resume or discard it first");
        if (found is { Type: not NodeType.Directory })
        {
            var isLinkedSource = found.Value.Type == NodeType.SymbolicLink && request.SourceDirectories.Contains(ByteText.ToRecorded(frame.SnapshotPath));
            if (!frame.IsSelected || isLinkedSource || request.Overwrite.Protects(frame.Node!, found))
            {
                var isLink = found.Value.Type == NodeType.SymbolicLink;
                var advice = frame.IsSelected && !isLinkedSource ? "Move it away, or replace it with --overwrite always"
                    : isLink ? "To restore through a symlink, run 'holdfast restore SNAPSHOT:DIR --target LINK/'"
                    : "Move it away, or choose another target";
                throw new LinuxError(LinuxError.NotDirectory, "mkdir",
                    $"'{ByteText.ToPrintable(frame.SnapshotPath)}' is a directory in the snapshot, "
                    + $"but a {(isLink ? "symlink" : "file")} in the target, and was not replaced. {advice}");
            }

            log.Tell(frame.SnapshotPath, RestoreActionKind.Update, 0);
        }

        frame.IsMade = true;
        frame.IsNew = found?.Type != NodeType.Directory;
        if (!request.DryRun)
        {
            frame.IsNew = target!.EnsureDirectory(frame.Parent!.Path, frame.Node!.Name);
            if (!frame.IsNew) target.Hold(frame.Path);
        }

        // An existing directory that only leads to the selection keeps its owner and mode.
        if (frame.IsNew || frame.IsSelected) _directories.Add(frame);
    }

    /// <summary>Whether what is made in a directory gets an access control list from it. One that was made here has what its own gives, until it gets its metadata at the end.</summary>
    private bool GivesAccessList(Frame frame) => frame.GivesAccessList ??= !request.DryRun && (frame.IsNew ? GivesAccessList(frame.Parent!) : target!.GivesAccessList(frame.Path));

    private void Finish(Frame directory)
    {
        if (request.DryRun) return;
        Try(directory.SnapshotPath, () =>
        {
            using var open = target!.Open(directory.Path, LibC.ReadOnly | LibC.Directory);
            if (MetadataWriter.Apply(open, isPathOnly: false, directory.Node!, existed: true,
                getsAccessList: directory.IsNew && GivesAccessList(directory.Parent!)) is not { } wrong) return;

            // Nothing can change a locked mount point, and its mount brings its own owner and mode.
            if (!MountPointDirectory.IsLockedAndEmpty(open.Number))
                log.Report(directory.SnapshotPath, FileIssueKind.Metadata, wrong);
        });
    }

    private void Delete(Frame frame, Frame held, HashSet<string> names)
    {
        if (target is null || !frame.IsMade || frame.IsNew || target.TryStat(frame.Path.Text.Length == 0 ? LinuxPath.Of(".") : frame.Path) is null) return;
        var listed = target.List(frame.Path).ToHashSet(StringComparer.Ordinal);

        // A file system that ignores case lists a restored file under the spelling that it had.
        var spellings = names.Except(listed).Where(name => target.TryStat(frame.Path.Child(name)) is not null)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var extra = listed.Except(names).Where(name => !spellings.Contains(name)).ToList()
            .FindAll(name => _remover!.MayRemove(frame.Path.Child(name)));
        extra = extra.FindAll(name => !frame.Sqlite!.BelongsToRemainingFile(name, extra));
        if (extra.Count == 0) return;
        extra.ForEach(name => RedisRestoreGuard.RequireStopped(target, frame.Path, name));
        // A backup has an empty directory where it left out what was mounted, and where a disk was missing: that says nothing of what is there now.
        if (target.MountOf(frame.Path) != target.MountOf(held.Path))
        {
            if (names.Count > 0) log.Report(frame.SnapshotPath, FileIssueKind.Unreadable, $"This is on another mount, so {Extra(extra.Count)} kept. To delete here, restore this directory separately.", inTarget: true);
            return;
        }

        if (frame == held && names.Count == 0)
        {
            log.Report(frame.SnapshotPath, FileIssueKind.Unreadable, $"The directory is empty in the snapshot, perhaps because a disk was not mounted, so {Extra(extra.Count)} kept. Delete manually if needed.", inTarget: true);
            return;
        }

        _extra.AddRange(extra.Select(name => (frame, name)));
    }

    // An extra entry may be the only good copy of a file that the vault has lost, under another name.
    private void DeleteExtra()
    {
        if (log.Result is var result && result.Failures > result.TargetFailures) return;
        foreach (var (directory, name) in _extra)
        {
            Try(SnapshotPaths.Join(directory.SnapshotPath, name), () =>
            {
                if (target!.TryStat(directory.Path.Child(name)) is not null) _remover!.Remove(directory.Path, name);
            });
        }

        _extra.Clear();
    }

    private static string Extra(int count) => count == 1 ? "1 extra entry was" : $"{count} extra entries were";

    private bool Try(string snapshotPath, Action action)
    {
        _stop.ThrowIfCancellationRequested();
        try
        {
            action();
            return true;
        }
        catch (LinuxError error)
        {
            log.Report(snapshotPath, FileIssueKind.Unreadable, error.Message, inTarget: true);
            return false;
        }
    }

    /// <summary>The first name of a file that has several.</summary>
    private sealed record FirstName(LinuxPath Directory, string Name)
    {
        /// <summary>Gets or sets the file whose content is being restored.</summary>
        public RestoredFile? File { get; set; }

        /// <summary>Gets or sets whether what is no file was made.</summary>
        public bool IsMade { get; set; }

        public bool IsRestored => IsMade || File is { HasFailed: false };
    }

    private sealed record Frame(LinuxPath Path, string SnapshotPath, Node? Node, Frame? Parent, bool IsMade)
    {
        public bool IsMade { get; set; } = IsMade;

        public bool IsSelected { get; init; }

        public SqliteSidecars? Sqlite { get; set; }

        /// <summary>Gets or sets whether what is made in it gets an access control list; null while nobody asked.</summary>
        public bool? GivesAccessList { get; set; }

        /// <summary>Gets or sets the topmost directory around it, or itself, that the backup held whole and in which extra things go.</summary>
        public Frame? Held { get; set; }

        /// <summary>Gets or sets whether the directory was made by this restore: what it puts there is not there yet.</summary>
        public bool IsNew { get; set; }
    }
}
