using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Tests.Simulation;

/// <summary>A connection to a <see cref="MemoryTree"/>. Anything else may happen before each of its steps.</summary>
internal sealed class MemoryEndpoint(MemoryTree tree, Random random) : ISyncEndpoint
{
    private const int Stale = -1;

    private readonly int _boot = tree.Boot;
    private long _epoch;

    public Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        StepAsync(
            () =>
                new EndpointDescription
                {
                    HostName = tree.Name,
                    MachineId = tree.Name,
                    Root = "/data",
                    MountPoint = "/",
                    Lineage = [tree.Name],
                    Account = "root",
                    Exists = true,
                    CanRead = true,
                    CanWrite = true,
                },
            cancellationToken
        );

    public Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        StepAsync(
            () =>
            {
                (_epoch, tree.Epoch) = (request.Epoch, Math.Max(tree.Epoch, request.Epoch));
                CheckEpoch();
                return new ReplicaInfo(tree.Replica, "");
            },
            cancellationToken
        );

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        StepAsync(
            () =>
            {
                if (paths is null)
                    tree.Scan();
                else
                    tree.ScanAround(paths);
                return tree.State;
            },
            cancellationToken
        );

    public async Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken)
    {
        await tree.Changed.WaitUntilAsync(() => tree.Sequence > sequence || tree.Boot != _boot, cancellationToken);
        return await StepAsync(() => tree.State, cancellationToken);
    }

    public async IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var changes = await StepAsync(
            () =>
                tree
                    .Index.Values.Select(row => row.Entry)
                    .Where(entry => entry.Sequence > sequence)
                    .OrderBy(entry => entry.Path)
                    .ToList(),
            cancellationToken
        );
        tree.EntriesRead += changes.Count;
        foreach (var batch in changes.Chunk(5))
            yield return await StepAsync(() => batch, cancellationToken);
    }

    public Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => MapAsync(paths, tree.Lookup, cancellationToken);

    public Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) =>
        MapAsync(
            paths,
            path =>
            {
                if (tree.Lookup(path) is { Kind: EntryKind.File, Hash: null } entry)
                    Read(entry.Reference);
                return tree.Lookup(path);
            },
            cancellationToken
        );

    public Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    ) =>
        MapAsync<FileQuery, IReadOnlyList<SyncEntry>>(
            queries,
            query =>
                [
                    .. tree
                        .Index.Values.Select(row => row.Entry)
                        .Where(entry =>
                            entry.Kind == EntryKind.File
                            && entry.Size == query.Size
                            && (query.Hash is null || query.Hash == entry.Hash)
                        )
                        .Take(query.Limit),
                ],
            cancellationToken
        );

    public Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    ) => MapAsync(incoming, _ => ReadOnlyMemory<byte>.Empty, cancellationToken);

    public async IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var request in requests)
        {
            var node = await StepAsync(() => Read(request.File), cancellationToken);

            // A block has a thousandth of the file's length, so that the bandwidth limit has something to measure.
            var data = new byte[sizeof(int) + (node?.Size ?? 0) / 1000];
            BitConverter.TryWriteBytes(data, node?.Content ?? Stale);
            yield return new(data, node?.Size ?? 0);
        }
    }

    public async Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    )
    {
        var received = new Queue<int>();
        await foreach (
            var block in (content ?? AsyncEnumerable.Empty<ContentBlock>()).WithCancellation(cancellationToken)
        )
            received.Enqueue(BitConverter.ToInt32(block.Data.Span));

        var staged = await MapAsync(
            operations,
            operation =>
                operation.Kind switch
                {
                    OperationKind.Write => received.Dequeue(),
                    OperationKind.Copy or OperationKind.Move => Read(operation.Origin!.Value)?.Content ?? Stale,
                    OperationKind.CreateSymlink => BitConverter.ToInt32(operation.Entry.LinkTarget.Span),
                    _ => 0,
                },
            cancellationToken
        );
        var results = await StepAsync(() => operations.Zip(staged, Apply).ToList(), cancellationToken);
        tree.Changed.Set();
        return results;
    }

    public Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        StepAsync<ReadOnlyMemory<byte>>(() => tree.Cursors.GetValueOrDefault(peer), cancellationToken);

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken) =>
        StepAsync(() => tree.Cursors[peer] = cursor.ToArray(), cancellationToken);

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) => Task.FromResult(questions);

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        throw new NotSupportedException("A simulated root has no permissions.");

    public Task ResetIndexAsync(CancellationToken cancellationToken) =>
        throw new InvalidOperationException("A crash was mistaken for a rollback, which is never simulated.");

    public IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The simulation must lose nothing even without kept versions.");

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException("The simulation must lose nothing even without kept versions.");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private OperationResult Apply(SyncOperation operation, int content)
    {
        CheckEpoch();
        var (entry, path) = (operation.Entry, operation.Entry.Path);
        var current = tree.Disk.GetValueOrDefault(path);
        var replaces = operation.Kind != OperationKind.SetMetadata;
        var hasParent =
            path.Parent.IsRoot
            || (
                tree.Disk.GetValueOrDefault(path.Parent)?.Kind == EntryKind.Directory
                && tree.IsUnchanged(tree.Lookup(path.Parent).Reference)
            );
        if (
            content == Stale
            || !tree.IsUnchanged(new(path, operation.ExpectedSequence))
            || (entry.Exists && !hasParent)
            || (operation.ConflictPath is { } taken && tree.Disk.ContainsKey(taken))
            || (operation.Kind == OperationKind.Move && !tree.IsUnchanged(operation.Origin!.Value))
        )
        {
            tree.ScanAround([path, operation.ConflictPath ?? operation.Origin?.Path ?? path]);
            return new(OperationOutcome.Stale);
        }

        if (replaces && current?.Kind == EntryKind.Directory && tree.Disk.Keys.Any(other => other.IsBeneath(path)))
        {
            tree.ScanAround([path]);
            return new(OperationOutcome.NotEmpty);
        }

        if (replaces)
            tree.Disk.Remove(path);
        if (operation.ConflictPath is { } copy)
            tree.Disk[copy] = current!;
        MaybeCrash();
        if (replaces && entry.Exists)
            tree.Disk[path] = new(entry.Kind, content, entry.Size, entry.Metadata.Mode);
        else if (current is not null && entry.Exists)
            tree.Disk[path] = current with { Mode = entry.Metadata.Mode };
        if (operation.Kind == OperationKind.Move)
            tree.Disk.Remove(operation.Origin!.Value.Path);
        MaybeCrash();

        if (operation.ConflictPath is { } conflict)
            tree.RecordLocalChange(conflict);
        if (operation.Kind == OperationKind.Move)
            tree.Record(
                SyncEntry.Missing(operation.Origin!.Value.Path) with
                {
                    Version = operation.OriginVersion,
                },
                isLocalChange: false
            );
        var hash = entry.Kind == EntryKind.File ? tree.Disk[path].Hash : entry.Hash;
        return new(OperationOutcome.Applied, tree.Record(entry with { Hash = hash }, operation.IsResolution));

        // A rename replaces a file atomically. Only a conflict or a change of kind takes two steps.
        void MaybeCrash()
        {
            var isBetweenSteps = entry.Exists && !tree.Disk.ContainsKey(path);
            if (isBetweenSteps && operation.ConflictPath is null && current?.Kind == entry.Kind)
                return;
            if (random.NextDouble() < tree.CrashRate)
                tree.Crash();
            CheckConnection();
        }
    }

    private Node? Read(EntryReference file)
    {
        if (!tree.IsUnchanged(file))
        {
            tree.ScanAround([file.Path]);
            return null;
        }

        var row = tree.Index[file.Path];
        tree.Index[file.Path] = row with { Entry = row.Entry with { Hash = row.Seen!.Hash } };
        return row.Seen;
    }

    private Task<IReadOnlyList<TResult>> MapAsync<T, TResult>(
        IReadOnlyList<T> items,
        Func<T, TResult> map,
        CancellationToken cancellationToken
    )
    {
        Assert.InRange(items.Count, 1, ISyncEndpoint.MaxBatch);
        tree.EntriesRead += items.Count;
        return StepAsync<IReadOnlyList<TResult>>(() => [.. items.Select(map)], cancellationToken);
    }

    // The request and the answer can each be lost.
    private async Task<T> StepAsync<T>(Func<T> step, CancellationToken cancellationToken)
    {
        await Task.Yield();
        cancellationToken.ThrowIfCancellationRequested();
        CheckConnection();
        var result = step();
        await Task.Yield();
        CheckConnection();
        return result;
    }

    private void CheckConnection()
    {
        if (tree.IsOffline || tree.Boot != _boot)
            throw SyncErrors.RootUnavailable(tree.Name, "it is offline");
    }

    private void CheckEpoch()
    {
        if (_epoch < tree.Epoch)
            throw SyncErrors.StaleEpoch(tree.Name, _epoch, tree.Epoch);
    }
}
