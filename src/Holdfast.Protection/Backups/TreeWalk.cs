using Holdfast.Linux.Native;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Databases.Files.Sqlite;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Goes through the directories and hands out the files that must be read.</summary>
/// <remarks>Directories that the parent snapshot has are walked in parallel. In new ones, reading is the limit.</remarks>
internal sealed class TreeWalk(BackupRun run, FileQueue jobs)
{
    private static readonly int MaxWalkers = Math.Min(Environment.ProcessorCount + 1, 8);

    private readonly Walkers _walkers = new(Math.Min(run.Request.Readers, MaxWalkers));
    private readonly SourceFilter _filter = run.Request.Filter;
    private readonly Dictionary<string, ulong> _devices = new(StringComparer.Ordinal);
    private readonly Dictionary<string, NodeType> _sourceTypes = new(StringComparer.Ordinal);

    public async Task RunAsync(OpenDirectory root, CancellationToken cancellationToken)
    {
        try
        {
            var sources = SourceTree.Of(run.Request.Sources.Where(IsThere));
            run.Coverage.Begin(run.Request.Sources, _sourceTypes, sources);
            if (_filter.OneFileSystem)
            {
                foreach (var item in run.Request.Sources.Where(source => _sourceTypes.ContainsKey(source.Path))) _devices[AbsoluteOf(item.Path)] = FileStat.Of(LinuxPath.Of(item.ReadFrom)).Device;
            }

            await _walkers.RunAsync(token => WalkTopAsync(sources, root, run.Request.Parent, isFinished: false, token), cancellationToken);
            if (run.Databases is { } databases) await databases.RunAsync(jobs, cancellationToken);
        }
        finally
        {
            jobs.Complete();
        }
    }

    private static LinuxError Unfinished() => new(Errno.Busy, "backup", $"{UnfinishedRestore.Explanation}. Resume it first");

    private bool IsThere(BackupSource source)
    {
        try
        {
            if (UnfinishedRestore.Contains(AbsoluteOf(source.ReadFrom))) throw Unfinished();
            _sourceTypes[source.Path] = FileStat.Of(LinuxPath.Of(source.ReadFrom)).Type;
            return true;
        }
        catch (LinuxError error)
        {
            run.Report(source.Path, FileIssueKind.Unreadable, error.Message);
            return false;
        }
    }

    private async ValueTask WalkTopAsync(SourceTree tree, OpenDirectory directory, BlobId? before, bool isFinished, CancellationToken cancellationToken)
    {
        directory.LeadsToSources = true;
        run.State.Open(directory);
        directory.Previous = await run.PreviousAsync(directory.Path, before, isFinished, cancellationToken);
        if (run.Databases is { } databases && tree.FindOrigin() is { } origin && DatabaseGuard.KindOf(origin.Path, origin.ReadFrom, [.. tree.Entries.Keys]) is { } kind)
        {
            databases.Postpone(kind, new(run, directory, origin.Path, origin.ReadFrom, (_, token) => WalkTopEntriesAsync(tree, directory, token)));
            return;
        }

        await WalkTopEntriesAsync(tree, directory, cancellationToken);
        await EndAsync(directory, cancellationToken);
    }

    private async ValueTask WalkTopEntriesAsync(SourceTree tree, OpenDirectory directory, CancellationToken cancellationToken)
    {
        var previous = directory.Previous;
        if (directory.Rules is { } rules && tree.FindOrigin() is { } origin)
        {
            foreach (var absent in DirectoryListing.Read(LinuxPath.Of(rules.ReadsLive ? RealPath.Of(origin.Path) : origin.ReadFrom + "/.")).Except(tree.Entries.Keys))
                rules.Lose(directory, absent, "is not among the backup's paths");
        }

        // A source that is a single file may have a WAL that is no source.
        if (FindsDatabasesIn(directory)) directory.Sqlite = new();
        foreach (var (name, entry) in tree.Entries)
        {
            var slot = directory.AddSlot();
            if (entry.Source is { } source)
            {
                var recorded = AbsoluteOf(source.Path);
                if (IsInTaggedDirectory(AbsoluteOf(source.ReadFrom)))
                {
                    run.Coverage.Dropped(directory, name, SkipRule.Marker);
                    await run.CompleteAsync(directory, slot, null, cancellationToken);
                    continue;
                }

                var readFrom = source.Instant is not null && directory.Rules is { ReadsLive: true } ? recorded : source.ReadFrom;
                await VisitAsync(directory, slot, name, LinuxPath.Of(readFrom), recorded, DeviceOf(recorded), parentIsOnSource: false, await run.PreviousOfAsync(source, recorded, previous, cancellationToken), null, cancellationToken);
                continue;
            }

            Node node;
            try
            {
                // What leads to a source may be a symbolic link: it is recorded as the directory that it leads to.
                var way = LinuxPath.Of(entry.MetadataFrom!);
                node = run.Nodes.Read(way, name, FileStat.Of(way, follow: true));
            }
            catch (LinuxError error)
            {
                run.Report(entry.MetadataFrom!, error);
                node = new() { Name = name, Type = NodeType.Directory, Mode = NodeMode.FromLinux(0x41ED) };
            }

            var child = new OpenDirectory(directory, slot, SnapshotPaths.Join(directory.Path, name), node, previous.FindInParent(name));
            await WalkTopAsync(entry, child, previous.Find(name)?.Subtree, previous.IsResumed(name), cancellationToken);
        }
    }

    private async ValueTask VisitAsync(
        OpenDirectory directory, int slot, string name, LinuxPath path, string recorded, ulong? device, bool parentIsOnSource, PreviousDirectory previous, SeenEntry? seen, CancellationToken cancellationToken,
        bool isHandedOver = false)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Node? node = null;
        if (directory.Rules?.Omits(directory, name) == true)
        {
            await run.CompleteAsync(directory, slot, null, cancellationToken);
            return;
        }

        try
        {
            if (seen is null && _filter.LeavesOut(recorded)) run.Coverage.Matched(directory, name);
            else if (isHandedOver || directory.Sqlite?.Absorbs(path, name) != true)
            {
                var stat = !isHandedOver && directory.Redis?.Find(name) is { } part
                    ? FileStat.Of(part)
                    : seen?.Stat ?? FileStat.Of(path);
                if (_filter.IsTooLarge(stat)) run.Coverage.Dropped(directory, name, SkipRule.Size);
                else if (_filter.LeavesOut(stat, device, parentIsOnSource))
                    run.Coverage.Dropped(directory, name, SkipRule.FileSystem, isWholeDirectory: !parentIsOnSource);
                else
                {
                    if (stat.Type == NodeType.Directory)
                    {
                        if (!isHandedOver && TryHandOver(directory, slot, name, path, recorded, device, parentIsOnSource, previous, seen)) return;
                        await WalkAsync(directory, slot, name, path, recorded, stat, _filter.SourceDeviceIn(stat, device), previous, cancellationToken);
                        return;
                    }

                    if (stat.Type == NodeType.File)
                    {
                        FileJob job = new(directory, slot, name, path, previous.FindInParent(name))
                        {
                            OwnPath = recorded,
                            IsSqlite = FindsDatabasesIn(directory) ? directory.Sqlite?.TryAdd(path, name, stat) : false,
                            Opened = directory.Redis?.Take(name),
                        };
                        node = run.Request.Prepared?.GetValueOrDefault(recorded)?.ToNode(run, path, name, stat, previous)
                            ?? TryReuse(job, stat, seen?.Attributes, previous);
                        if (node is null)
                        {
                            await jobs.AddAsync(job, cancellationToken);
                            return;
                        }

                        job.Opened?.Dispose();
                    }
                    else if (stat.Type is not (NodeType.Socket or NodeType.Unknown)) // As restic: a socket lives as long as who listens on it.
                    {
                        node = run.Nodes.Read(path, name, stat);
                        run.Counts.AddFile(previous.FindInParent(name) is null, isChanged: false, 0);
                        run.Meter.AddFile();
                    }
                }
            }
        }
        catch (LinuxError error)
        {
            run.Report(directory, name, recorded, error);
            run.Coverage.Failed(directory, name);
        }

        await run.CompleteAsync(directory, slot, node, cancellationToken);
    }

    private bool FindsDatabasesIn(OpenDirectory directory) => run.Databases is not null && directory.Rules is null;

    private Node? TryReuse(
        in FileJob job, in FileStat stat, IReadOnlyList<ExtendedAttribute>? attributes, PreviousDirectory previous)
    {
        if (job.Directory.Rules?.MustRead(stat) == true || previous.Find(job.Name) is not { } before) return null;
        if (job.Opened is { } opened) attributes = ExtendedAttributes.Of(opened);
        var version = job.IsSqlite == true ? SqliteDirectory.VersionOf(job.Path, before.Size) : stat;
        return version is null ? null : Unchanged(job.Path, job.Name, version.Value, attributes, previous);
    }

    private bool TryHandOver(
        OpenDirectory directory, int slot, string name, LinuxPath path, string recorded, ulong? device, bool parentIsOnSource, PreviousDirectory previous, SeenEntry? seen) =>
        directory.Rules is null && previous.Find(name)?.Subtree is not null
        && _walkers.TryHandOver(token => VisitAsync(directory, slot, name, path, recorded, device, parentIsOnSource, previous, seen, token, isHandedOver: true));

    private async ValueTask WalkAsync(
        OpenDirectory parent, int slot, string name, LinuxPath path, string recorded, FileStat stat, ulong? device, PreviousDirectory above, CancellationToken cancellationToken)
    {
        await StackRoom.EnsureAsync();
        if (name == UnfinishedRestore.DirectoryName) throw Unfinished();
        var node = run.Nodes.Read(path, name, stat);
        var seen = parent.Rules is null ? run.Request.Scan?.Take(path) : null;
        var names = seen?.Names ?? DirectoryListing.Read(path);
        var directory = new OpenDirectory(parent, slot, SnapshotPaths.Join(parent.Path, name), node, above.FindInParent(name));
        run.State.Open(directory);
        directory.Previous = await run.PreviousAsync(directory.Path, above.Find(name)?.Subtree, above.IsResumed(name), cancellationToken);
        var tags = TagsOf(path);
        if (tags.Count > 0)
        {
            run.Coverage.Dropped(parent, name, SkipRule.Marker);
        }
        else if (run.Databases is { } databases && DatabaseGuard.KindOf(recorded, path.Text, names) is { } kind)
        {
            databases.Postpone(kind, Postponed(directory, path, recorded, stat, device));
            return;
        }

        if (directory.Rules is null) run.Databases?.NoteOther(node);
        await WalkEntriesAsync(directory, path, recorded, stat, device, names, seen, tags, cancellationToken);
        await EndAsync(directory, cancellationToken);
    }

    // Its entries are listed again: what a database creates before its backup mode begins is not in its WAL.
    private PostponedDirectory Postponed(OpenDirectory directory, LinuxPath path, string recorded, FileStat stat, ulong? device) =>
        new(run, directory, recorded, path.Text, (from, token) => WalkEntriesAsync(directory, from, recorded, stat, device, DirectoryListing.Read(from), null, [], token));

    private async ValueTask WalkEntriesAsync(
        OpenDirectory directory, LinuxPath path, string recorded, FileStat stat, ulong? device, List<string> names, SeenDirectory? seen, List<DirectoryTag> tags, CancellationToken cancellationToken)
    {
        var previous = directory.Previous;
        var isOrdinary = directory.Rules is null && run.Request.Prepared is null;
        var findsDatabases = FindsDatabasesIn(directory) && tags.Count == 0;
        using var redis = directory.Redis = findsDatabases ? RedisFileSet.Open(path, names) : null;
        directory.Sqlite = findsDatabases ? SqliteDirectory.Of(names) : null;
        if (redis is not null || directory.Sqlite is not null)
            (names, seen, isOrdinary) = (redis?.Complete(path, names) ?? names, null, false);
        using var examiner = new EntryExaminer(path);
        for (var at = 0; at < names.Count; at++)
        {
            var entry = names[at];
            if (tags.Count > 0 && tags.Any(tag => tag.FileName != entry)) continue;
            var place = directory.AddSlot();
            var found = seen?.Entries[at];
            if (found is null && isOrdinary && previous.Find(entry) is { Type: NodeType.File } && !(_filter.HasPatterns && _filter.LeavesOut(SnapshotPaths.Join(recorded, entry))))
                found = examiner.TryExamine(entry);
            // Most files of most backups: their paths, which are needed for nothing else, would be half of what a walk allocates.
            if (found is { Attributes: not null } file && !_filter.LeavesOut(file.Stat, device, stat.Device == device) && UnchangedAsSeen(entry, file, previous) is { } same)
            {
                await run.CompleteAsync(directory, place, same, cancellationToken);
                continue;
            }

            examiner.Release();
            await VisitAsync(directory, place, entry, path.Child(entry), SnapshotPaths.Join(recorded, entry), device, stat.Device == device, previous, found, cancellationToken);
        }

        if (redis?.OutcomeAt(recorded) is { } outcome) run.Databases!.Add(outcome);
    }

    private async ValueTask EndAsync(OpenDirectory directory, CancellationToken cancellationToken)
    {
        if (directory.EndWalk()) await run.CloseAsync(directory, cancellationToken);
    }

    private Node? UnchangedAsSeen(string name, in SeenEntry seen, PreviousDirectory previous) =>
        previous.Find(name) is { } before && run.IsUnchanged(seen.Stat, before, previous) && run.Has(before.Content!)
            ? Keep(name, seen.Stat, seen.Attributes!, before, previous) : null;

    private Node? Unchanged(LinuxPath path, string name, in FileStat stat, IReadOnlyList<ExtendedAttribute>? attributes, PreviousDirectory previous)
    {
        if (previous.Find(name) is not { } before || !run.IsUnchanged(stat, before, previous)) return null;
        if (!run.Has(before.Content!))
        {
            run.Report(path.Text, FileIssueKind.ContentMissing, "Some of its data is missing from the vault; reading the file again.");
            return null;
        }

        return Keep(name, stat, attributes ?? ExtendedAttributes.Of(path), before, previous);
    }

    private Node Keep(string name, in FileStat stat, IReadOnlyList<ExtendedAttribute> attributes, Node before, PreviousDirectory previous)
    {
        run.Counts.AddFile(previous.FindInParent(name) is null, isChanged: false, (long)stat.Size);
        run.Meter.AddFile();
        run.Meter.AddBytes((long)stat.Size);
        return run.Nodes.ReadFile(attributes, name, stat, before.Content!, stat.Size);
    }

    private List<DirectoryTag> TagsOf(LinuxPath directory) => _filter.IfPresent.Count == 0 ? [] : [.. _filter.IfPresent.Where(tag => tag.Marks(directory))];

    private bool IsInTaggedDirectory(string path)
    {
        var slash = path.LastIndexOf('/');
        var directory = LinuxPath.Of(slash <= 0 ? "/" : path[..slash]);
        var name = path[(slash + 1)..];
        return _filter.IfPresent.Any(tag => tag.FileName != name && tag.Marks(directory));
    }

    // The device of the nearest source above it.
    private ulong? DeviceOf(string path)
    {
        for (var at = path; ; at = at.LastIndexOf('/') is > 0 and var slash ? at[..slash] : "/")
        {
            if (_devices.TryGetValue(at, out var device)) return device;
            if (at == "/") return null;
        }
    }

    private static string AbsoluteOf(string path) => BytePaths.Absolute(path);
}
