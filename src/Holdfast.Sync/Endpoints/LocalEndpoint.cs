using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Holdfast.Linux.Accounts;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Index;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>One connection to a directory on this machine, which may be a mounted share. See the README.</summary>
public sealed partial class LocalEndpoint : ISyncEndpoint
{
    // Above this many changes, reading the whole index in order needs less memory than sorting their paths.
    private const int MaxSortedChanges = 50_000;

    private readonly string _restoreRun = VersionKeeper.NewRun();
    private readonly CompressionPolicy _compression = new();

    public Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        RunUnopenedAsync(
            () =>
                RootDescriber.Describe(_options) with
                {
                    LockProblem = _options.ChecksLocking ? LockSupport.FindProblem(_options.Root) : null,
                    StateProblem = _options.ChecksState is { } use ? StateAccess.FindProblem(_options, use) : null,
                },
            cancellationToken
        );

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) => RunUnopenedAsync<IReadOnlyList<SyncAccount>>(() => [.. Limited(questions).Select(Answer)], cancellationToken);

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        Request is { Writable: true, DryRun: false }
            ? RunAsync(replica => replica.Root.Restrict(access), cancellationToken)
            : throw EndpointErrors.ReadOnly(Opened.Replica.Root.Name);

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        RunAsync((replica, token) => replica.Refresh(paths, token), cancellationToken);

    public async IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var paths = await ReadAsync(
            index => index.State.Sequence - sequence <= MaxSortedChanges ? index.ChangedPaths(sequence) : null,
            cancellationToken
        );
        if (paths is not null)
        {
            foreach (var page in paths.Chunk(ISyncEndpoint.MaxBatch))
                yield return await LookupAsync(page, cancellationToken);
            yield break;
        }

        for (var after = SyncPath.Root; ; )
        {
            var page = await ReadAsync(
                index =>
                    index
                        .Page(SyncPath.Root, after, sequence, ISyncEndpoint.MaxBatch)
                        .ConvertAll(row => Present(index, row)),
                cancellationToken
            );
            if (page.Count == 0)
                yield break;
            after = page[^1].Path;
            yield return page;
        }
    }

    public Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => ReadAsync(index => Lookup(index, paths), cancellationToken);

    public Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            (replica, token) =>
            {
                new ContentSender(replica, token).Hash(Limited(paths));
                return replica.Read(index => Lookup(index, paths));
            },
            cancellationToken
        );

    public Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    )
    {
        if (Limited(queries).Any(query => query.Limit is < 1 or > FileQuery.MaxLimit))
            throw SyncErrors.InvalidData("a search has an invalid limit");
        return ReadAsync<IReadOnlyList<IReadOnlyList<SyncEntry>>>(
            index =>
                [
                    .. queries.Select(query =>
                        index.Find(query).Select(row => Present(index, row)).Where(entry => entry.Exists).ToList()
                    ),
                ],
            cancellationToken
        );
    }

    public Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    ) =>
        RunAsync<IReadOnlyList<ReadOnlyMemory<byte>>>(
            (replica, token) => BlockingWork.Map(Limited(incoming), entry => Stager.Sign(replica, entry, token)),
            cancellationToken
        );

    public async IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var blocks = Channel.CreateBounded<EncodedBlock>(2);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var compression = requests is [{ IsLocal: true }, ..] ? null : _compression;
        var sending = SendAsync(requests, blocks.Writer, compression, stop.Token);
        var offset = 0L;
        compression?.BeginStream();
        try
        {
            await foreach (var block in blocks.Reader.ReadAllAsync(cancellationToken))
            {
                var start = TimeProvider.System.GetTimestamp();
                yield return new(block.Buffer.Bytes.AsMemory(0, block.Length), block.FileBytes)
                {
                    Shared = block.Shared,
                };
                compression?.AddSent(offset, block.Length, TimeProvider.System.GetElapsedTime(start));
                offset += block.Length;
                block.Shared?.MarkConsumed();

                // Not in a finally block: a consumer that gave up may still be sending the bytes.
                block.Buffer.Dispose();
            }
        }
        finally
        {
            compression?.EndStream();
            await stop.CancelAsync();
            await sending;
        }
    }

    public Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    ) =>
        RunAsync<IReadOnlyList<OperationResult>>(
            (replica, token) =>
                Request is { Writable: true, DryRun: false } && replica.State.IsInTree
                    ? Batch.Run(replica, Request.Epoch, Limited(operations), content, token)
                    : throw EndpointErrors.ReadOnly(replica.Root.Name),
            cancellationToken
        );

    public Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        RunAsync<ReadOnlyMemory<byte>>(
            (replica, _) =>
            {
                // A session reads the cursors once the peer is open, and before it changes anything.
                replica.NestedRoots.Check();
                return replica.Read(index => index.GetCursor(peer));
            },
            cancellationToken
        );

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken)
    {
        if (cursor.Length > ISyncEndpoint.MaxCursorLength || peer.Length > SyncPath.MaxLength)
            throw SyncErrors.InvalidData("a cursor is too long");
        return RunAsync(replica => replica.Update(Store, FencingEpoch), cancellationToken);

        void Store(Scanning.PathExaminer examiner)
        {
            examiner.Index.SetCursor(peer, cursor.Span);
            examiner.Index.Commit(durable: true);
        }
    }

    public Task ResetIndexAsync(CancellationToken cancellationToken) =>
        RunAsync(replica => replica.ResetIndex(FencingEpoch), cancellationToken);

    public async IAsyncEnumerable<VersionPage> ListVersionsAsync(
        VersionQuery query,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var all = await WithRootAsync(root => VersionListing.Read(root, query, cancellationToken), cancellationToken);
        foreach (var problems in all.Problems.Chunk(ISyncEndpoint.MaxBatch))
            yield return new([], problems);
        foreach (var versions in all.Versions.Chunk(ISyncEndpoint.MaxBatch))
            yield return new(versions, []);
    }

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) =>
        WithRootAsync<IReadOnlyList<OperationResult>>(
            root =>
            {
                if (_options.DryRunOnly || _connection?.Request.DryRun == true)
                    throw EndpointErrors.ReadOnly(root.Name);
                _connection?.Replica.ThrowIfUnusable(FencingEpoch);
                return new VersionRestorer(root, _options, _restoreRun).Restore(Limited(ids));
            },
            cancellationToken
        );

    private static SyncAccount Answer(SyncAccount asked) =>
        asked switch
        {
            { Name: { } name } => asked with
            {
                Id = asked.IsGroup ? Account.IdOfGroup(name) : Account.Find(name)?.UserId,
            },
            { Id: { } id } => asked with { Name = asked.IsGroup ? Account.NameOfGroup(id) : Account.NameOfUser(id) },
            _ => throw SyncErrors.InvalidData("an account has neither a name nor an ID"),
        };

    private static IReadOnlyList<T> Limited<T>(IReadOnlyList<T> items) =>
        items.Count <= ISyncEndpoint.MaxBatch ? items : throw SyncErrors.InvalidData("a batch has too many items");

    private IReadOnlyList<SyncEntry> Lookup(FileIndex index, IReadOnlyList<SyncPath> paths) =>
        [.. paths.Select(path => Present(index, index.Get(path) ?? new(SyncEntry.Missing(path))))];

    private SyncEntry Present(FileIndex index, IndexRow row) =>
        Opened.Replica.Filter.Excludes(row.Path) ? new() { Path = row.Path, Kind = EntryKind.Excluded }
        : index.UnknownAncestor(row.Path) is { } problem ? row.AsUnknown(problem)
        : _options.OneFileSystem && Request.Writable && (row.IsMount || !index.VolumeOf(row.Path).IsRoot)
            ? row.ToEntry() with
            {
                IsOnOtherFileSystem = true,
            }
        : row.ToEntry();

    private async Task SendAsync(
        IReadOnlyList<ContentRequest> requests,
        ChannelWriter<EncodedBlock> blocks,
        CompressionPolicy? compression,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await RunAsync(
                (replica, token) =>
                {
                    using var writer = new BlockWriter(
                        block => blocks.WriteAsync(block, token).AsTask().GetAwaiter().GetResult(),
                        compression
                    );
                    new ContentSender(replica, token).Send(Limited(requests), writer);
                    return true;
                },
                cancellationToken
            );
            blocks.Complete();
        }
        catch (Exception error)
        {
            blocks.Complete(error);
        }
    }
}
