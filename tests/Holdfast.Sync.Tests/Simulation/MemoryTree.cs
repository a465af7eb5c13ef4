using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Tests.Simulation;

/// <summary>A simulated file, directory or symlink. A number stands for the content.</summary>
internal sealed record Node(EntryKind Kind, int Content = 0, long Size = 0, uint Mode = 0)
{
    public static Node Directory => new(EntryKind.Directory);

    public BlobId Hash => BlobId.Of(BitConverter.GetBytes(Content));
}

/// <summary>An entry, and the node that the disk had when it was recorded. Nodes compare by identity, like inodes.</summary>
internal sealed record Row(SyncEntry Entry, Node? Seen);

/// <summary>A simulated disk and its index, which outlast connections.</summary>
internal sealed class MemoryTree(string name, Scheduler scheduler)
{
    public string Name => name;

    public Dictionary<SyncPath, Node> Disk { get; } = [];

    public Dictionary<SyncPath, Row> Index { get; } = [];

    public Dictionary<string, byte[]> Cursors { get; } = [];

    public ReplicaId Replica { get; private set; } = new((ulong)scheduler.Random.NextInt64());

    public long Sequence { get; private set; }

    public long Epoch { get; set; }

    public Signal Changed { get; } = new(scheduler.Time);

    /// <summary>Gets a number that changes when the machine goes down, which breaks its connections.</summary>
    public int Boot { get; private set; }

    public bool IsOffline { get; set; }

    /// <summary>Gets or sets the chance of a crash between a batch's changes to the disk and its index commit.</summary>
    public double CrashRate { get; set; }

    /// <summary>Gets or sets how many entries the sessions have read.</summary>
    public long EntriesRead { get; set; }

    public IndexState State =>
        new(Sequence, Index.Values.Count(row => row.Entry.Kind is EntryKind.File or EntryKind.Symlink));

    public SessionEndpoint Endpoint =>
        new(name, _ => Task.FromResult<ISyncEndpoint>(new MemoryEndpoint(this, scheduler.Random)));

    public void Crash()
    {
        Boot++;
        Changed.Set();
    }

    public void LoseIndex()
    {
        Index.Clear();
        Cursors.Clear();
        (Replica, Sequence) = (new((ulong)scheduler.Random.NextInt64()), 0);
        Crash();
    }

    /// <summary>Puts a node at a path, as a user would.</summary>
    /// <returns>What this destroyed.</returns>
    public List<Node> Put(SyncPath path, Node node)
    {
        var destroyed = Remove(path).Select(item => item.Value).ToList();
        foreach (
            var parent in path.Ancestors().Where(parent => Disk.GetValueOrDefault(parent)?.Kind != EntryKind.Directory)
        )
        {
            if (Disk.TryGetValue(parent, out var file))
                destroyed.Add(file);
            Disk[parent] = Node.Directory;
        }

        Disk[path] = node;
        return destroyed;
    }

    public List<KeyValuePair<SyncPath, Node>> Remove(SyncPath path)
    {
        var removed = Disk.Where(item => item.Key == path || item.Key.IsBeneath(path))
            .OrderBy(item => item.Key)
            .ToList();
        foreach (var (gone, _) in removed)
            Disk.Remove(gone);
        return removed;
    }

    public void Scan() => Scan([.. Disk.Keys, .. Index.Keys]);

    /// <summary>Rescans paths with their ancestors and descendants.</summary>
    public void ScanAround(IEnumerable<SyncPath> paths)
    {
        var tops = paths.Select(Top).ToHashSet();
        Scan([.. Disk.Keys.Concat(Index.Keys).Where(path => tops.Contains(Top(path)))]);

        static SyncPath Top(SyncPath path) => path.Ancestors().LastOrDefault(path);
    }

    public SyncEntry Lookup(SyncPath path) => Index.GetValueOrDefault(path)?.Entry ?? SyncEntry.Missing(path);

    public bool IsUnchanged(EntryReference entry) =>
        Lookup(entry.Path).Sequence == entry.Sequence
        && ReferenceEquals(Index.GetValueOrDefault(entry.Path)?.Seen, Disk.GetValueOrDefault(entry.Path));

    public long Record(SyncEntry entry, bool isLocalChange)
    {
        var version = isLocalChange ? entry.Version.Advance(Replica, Sequence + 1) : entry.Version;
        Index[entry.Path] = new(
            entry with
            {
                Version = version,
                Sequence = ++Sequence,
            },
            Disk.GetValueOrDefault(entry.Path)
        );
        return Sequence;
    }

    public void RecordLocalChange(SyncPath path)
    {
        var node = Disk.GetValueOrDefault(path);
        var entry = new SyncEntry
        {
            Path = path,
            Kind = node?.Kind ?? EntryKind.Deleted,
            Version = Lookup(path).Version,
            Size = node?.Size ?? 0,
            LinkTarget = node?.Kind == EntryKind.Symlink ? BitConverter.GetBytes(node.Content) : default,
            Metadata = new() { ModifiedNanoseconds = node?.Content ?? 0, Mode = node?.Mode ?? 0 },
        };
        var before = Index.GetValueOrDefault(path);
        var hasSameContent = node is not null && before?.Seen?.Content == node.Content;
        Record(new IndexRow(entry).AsChanged(before?.Entry, hasSameContent).Entry, isLocalChange: true);
    }

    public List<string> List() =>
        [
            .. Disk.OrderBy(item => item.Key)
                .Select(item => $"{item.Key} {item.Value.Kind} {item.Value.Content} {item.Value.Mode}"),
        ];

    private void Scan(HashSet<SyncPath> paths)
    {
        foreach (var path in paths.Order().Where(path => !IsUnchanged(Lookup(path).Reference)))
            RecordLocalChange(path);
        Changed.Set();
    }
}
