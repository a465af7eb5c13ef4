using System.Collections.Concurrent;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>What the parts of one backup share.</summary>
internal sealed class BackupRun
{
    private readonly IBlobSource _source;
    private readonly IBlobSink _sink;
    private readonly BackupMeter _meter;
    private readonly QuietTimes? _quiet;
    private readonly long? _resumableBefore;
    private readonly Dictionary<string, FileCheckpoint> _resumedFiles;
    private readonly Dictionary<string, IReadOnlyList<BlobId>> _resumedDirectories;
    private volatile bool _isIncomplete;

    public BackupRun(IBlobSource source, IBlobSink sink, Chunker chunker, ChunkBuffers buffers, BackupMeter meter, BackupRequest request, DateTimeOffset begun)
    {
        (_source, _sink, _meter, Request) = (source, sink, meter, request);
        Coverage = new(request.Filter);
        Gate = request.CheckpointBytes is { } limit ? new(limit) : null;
        Chunks = new(sink, chunker, buffers, Counts, meter);
        Nodes = new(request.Zone, request.WithAccessTime);
        _quiet = request.ParentBegan is { } parentBegan ? new(parentBegan, begun, byModification: request.IgnoreInode || request.IgnoreChangeTime) : null;
        Databases = request.Databases is { } databases ? new(this, databases, begun) : null;
        // One instant must not be mixed with an earlier attempt's. File times cannot tell writes apart that fall into one of their ticks.
        _resumableBefore = request.IsOneInstant && request.Resume is { } resume ? (resume.Began ?? DateTimeOffset.MinValue).ToUnixTimeSeconds() - QuietTimes.GrainSeconds : null;
        _resumedFiles = (request.Resume?.Files ?? []).ToDictionary(file => file.Path, StringComparer.Ordinal);
        _resumedDirectories = (request.Resume?.Directories ?? []).ToDictionary(directory => directory.Path, directory => directory.Entries, StringComparer.Ordinal);
    }

    public BackupRequest Request { get; }

    public BackupCounts Counts { get; } = new();

    public CoverageRecorder Coverage { get; }

    public DatabaseGuard? Databases { get; }

    public IBlobSource Source => _source;

    public IBlobSink Sink => _sink;

    public BackupMeter Meter => _meter;

    public BackupState State { get; } = new();

    public CheckpointGate? Gate { get; }

    public ChunkSaver Chunks { get; }

    public NodeReader Nodes { get; }

    public HardLinkContents HardLinks { get; } = new();

    /// <summary>Gets the files whose copies may be inconsistent, by their own paths.</summary>
    public ConcurrentQueue<string> ChangedFiles { get; } = [];

    public bool IsComplete => !_isIncomplete;

    /// <summary>Gets the root tree when it is saved; null when there is nothing in it.</summary>
    public BlobId? RootTree { get; private set; }

    public void Report(string path, FileIssueKind kind, string message)
    {
        var issue = new FileIssue(path, kind, message);
        if (issue.IsLoss) _isIncomplete = true;
        if (kind is FileIssueKind.ChangedWhileRead or FileIssueKind.Vanished) Databases?.NoteOtherChange();
        _meter.AddIssue();
        Request.OnIssue?.Invoke(issue);
    }

    public void ReportChanged(in FileJob file, string message)
    {
        ChangedFiles.Enqueue(file.OwnPath);
        Report(file.Path.Text, FileIssueKind.ChangedWhileRead, message);
    }

    public void Report(string path, LinuxError error) => Report(path, error.IsVanished ? FileIssueKind.Vanished : FileIssueKind.Unreadable, error.Message);

    /// <summary>Reports an entry that cannot be read. A database removes files as it works, which its recovery accounts for.</summary>
    public void Report(OpenDirectory directory, string name, string path, LinuxError error)
    {
        if (directory.Rules is not null && error.IsVanished) return;
        directory.Rules?.Lose(directory, name, $"cannot be read ({error.Message})");
        Report(path, error);
    }

    /// <summary>Whether a file is as its directory had it. What a live run that is resumed had found is believed whatever its times: the backup after this one looks at them, from when the first run began.</summary>
    public bool IsUnchanged(in FileStat stat, Node before, PreviousDirectory previous) =>
        FileVersion.IsUnchanged(stat, before, Request.IgnoreInode, Request.IgnoreChangeTime) && (previous.IsResumed(before.Name) ? IsResumable(stat) : _quiet is null || _quiet.IsQuiet(stat));

    /// <summary>Whether all of a content is in the vault.</summary>
    public bool Has(IReadOnlyList<BlobId> content)
    {
        for (var at = 0; at < content.Count; at++)
        {
            if (!_source.CanReuse(BlobKind.Data, content[at])) return false;
        }

        return true;
    }

    /// <summary>Saves a content that is one chunk.</summary>
    public async ValueTask<BlobId> SaveDataAsync(ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var saved = await _sink.SaveAsync(BlobKind.Data, content, cancellationToken);
        Counts.AddBlob(BlobKind.Data, saved, content.Length);
        return saved.Id;
    }

    /// <summary>Where a file that the run before had begun is to be taken up, if it is still the same.</summary>
    public FileCheckpoint? ResumedFile(string snapshotPath, in FileStat stat) =>
        _resumedFiles.Count > 0 && _resumedFiles.TryGetValue(snapshotPath, out var file) && file.Version == FileVersion.Of(stat) && IsResumable(stat) && Has(file.Content) ? file : null;

    /// <summary>What is known of a directory's entries.</summary>
    /// <param name="snapshotPath">Its path.</param>
    /// <param name="before">Its tree as far as one is known.</param>
    /// <param name="isFinished">Whether that is of the run that is resumed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async ValueTask<PreviousDirectory> PreviousAsync(string snapshotPath, BlobId? before, bool isFinished, CancellationToken cancellationToken)
    {
        var tree = before is { } id ? await TryLoadAsync(snapshotPath, id, cancellationToken) : null;
        if (!_resumedDirectories.TryGetValue(snapshotPath, out var trees)) return tree is null ? PreviousDirectory.None : new(before, tree, null) { IsFinished = isFinished };
        Dictionary<string, Node> resumed = new(StringComparer.Ordinal);
        foreach (var part in trees)
        {
            foreach (var node in (await TryLoadAsync(snapshotPath, part, cancellationToken))?.Nodes ?? []) resumed[node.Name] = node;
        }

        return new(before, tree, resumed);
    }

    /// <summary>What is known of the entries of the directory that a source is in, for that source: as the snapshot has it that the source was in last.</summary>
    /// <param name="here">The same as the run's own parent has it.</param>
    public async ValueTask<PreviousDirectory> PreviousOfAsync(BackupSource source, string recorded, PreviousDirectory here, CancellationToken cancellationToken)
    {
        if (source.Parent is not { } root || root == Request.Parent) return here;
        var tree = await TryLoadAsync("/", root, cancellationToken);
        foreach (var name in recorded.Split('/', StringSplitOptions.RemoveEmptyEntries)[..^1])
        {
            if (tree?.Find(name)?.Subtree is not { } below) return here.In(null);
            tree = await TryLoadAsync(recorded, below, cancellationToken);
        }

        return here.In(tree);
    }

    /// <summary>An entry is saved, or cannot be; with the last one its directory is saved, and so on upwards.</summary>
    public async ValueTask CompleteAsync(OpenDirectory directory, int slot, Node? node, CancellationToken cancellationToken, long readBytes = 0)
    {
        if (node is not null)
        {
            Coverage.Saved(directory, node);
            if (directory.Rules is { } rules) rules.Saved(directory, node);
            else Databases?.NoteOther(node);
        }

        if (State.Complete(directory, slot, node, readBytes)) await CloseAsync(directory, cancellationToken);
    }

    /// <summary>Saves a directory whose entries are all there.</summary>
    public async ValueTask CloseAsync(OpenDirectory directory, CancellationToken cancellationToken)
    {
        while (true)
        {
            var entries = directory.Entries();
            if (directory.Parent is null && entries.Count == 0) return;
            if (Request.OnItem is { } onItem)
            {
                foreach (var entry in entries) onItem(BackupItem.Of(directory, entry));
            }

            var tree = SameTree(directory, entries) ?? await TrySaveTreeAsync(directory, entries, cancellationToken);
            if (directory.Parent is not { } parent)
            {
                RootTree = tree;
                return;
            }

            var node = tree is null ? null : directory.Node! with { Subtree = tree };
            if (node is not null) Counts.AddDirectory(directory.Before is null, directory.Before is { } before && !IsSame(before, node));
            else Coverage.Failed(parent, directory.Node!.Name);
            if (!State.Complete(parent, directory.Slot, node, closed: directory)) return;
            directory = parent;
        }
    }

    /// <summary>Writes checkpoints as they come due, until it is cancelled.</summary>
    public async Task CheckpointAsync(CheckpointGate gate, CancellationToken cancellationToken)
    {
        while (true)
        {
            await gate.DueAsync(cancellationToken);
            var capture = State.Take();
            List<DirectoryCheckpoint> directories = new(capture.Directories.Count);
            foreach (var (directory, fresh, earlier) in capture.Directories)
            {
                if (fresh.Count == 0)
                {
                    directories.Add(new(directory.Path, earlier));
                    continue;
                }

                using var text = TreeJson.Write(fresh);
                var saved = await _sink.SaveAsync(BlobKind.Tree, text.Written, cancellationToken);
                directory.AddCheckpointed(saved.Id);
                directories.Add(new(directory.Path, [.. earlier, saved.Id]));
            }

            await _sink.FlushAsync(cancellationToken);
            if (Request.OnCheckpoint is { } take) await take(new() { Directories = directories, Files = capture.Files, SavedBytes = capture.SavedBytes }, cancellationToken);
            gate.Publish(capture.SavedBytes);
        }
    }

    private bool IsResumable(in FileStat stat) => _resumableBefore is not { } limit || stat.Changed.Seconds < limit;

    // What was read from one vault and says the same is in it. A source of another kind may hide some of what is in its trees.
    private BlobId? SameTree(OpenDirectory directory, List<Node> entries) =>
        ReferenceEquals(_source, _sink) && directory.Previous.SameTree(entries) is { } same
        && _source.CanReuse(BlobKind.Tree, same) ? same : null;

    /// <summary>Saves a directory; null when it is longer than a vault takes, which must not cost all others their backup.</summary>
    private async ValueTask<BlobId?> TrySaveTreeAsync(OpenDirectory directory, List<Node> entries, CancellationToken cancellationToken)
    {
        try
        {
            using var text = TreeJson.Write(entries);
            var saved = await _sink.SaveAsync(BlobKind.Tree, text.Written, cancellationToken);
            Counts.AddBlob(BlobKind.Tree, saved, text.Written.Length);
            return saved.Id;
        }
        catch (HoldfastException tooLong) when (tooLong.Code == "blob.too-large")
        {
            Report(directory.Path, FileIssueKind.Unreadable, $"{tooLong.Message} {tooLong.Hint}");
            return null;
        }
    }

    private async ValueTask<Tree?> TryLoadAsync(string snapshotPath, BlobId id, CancellationToken cancellationToken)
    {
        try
        {
            return await Tree.LoadAsync(_source, id, cancellationToken);
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            // Only what it would have saved is lost: the directory is read anew.
            Report(snapshotPath, FileIssueKind.ContentMissing, damaged.Message);
            return null;
        }
    }

    private static bool IsSame(Node a, Node b) => a.Subtree == b.Subtree && a.Mode == b.Mode && a.Uid == b.Uid && a.Gid == b.Gid
        && a.ModifiedAt.IsSameInstant(b.ModifiedAt) && a.ChangedAt.IsSameInstant(b.ChangedAt);
}
