using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Selecting;

/// <summary>Presents some files of a directory as a source of their own.</summary>
/// <param name="directory">An endpoint that selects only <paramref name="names"/>.</param>
/// <param name="shownAs">The name that the destination gives the first of them.</param>
public sealed class FileSource(ISyncEndpoint directory, IReadOnlyList<SyncPath> names, SyncPath shownAs) : ISyncEndpoint
{
    // It overlaps no directory, and shares no index with a sync of the whole one.
    public async Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var found = await directory.DescribeAsync(cancellationToken);
        return found with { Root = found.Root + "/*", Lineage = [], Histories = [] };
    }

    public Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        directory.OpenAsync(request, cancellationToken);

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        directory.RefreshAsync(paths is null ? null : Swap(paths), cancellationToken);

    public Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken) =>
        directory.WaitForChangesAsync(sequence, cancellationToken);

    public async IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var page in Swap(names).Order().Chunk(ISyncEndpoint.MaxBatch))
            yield return await LookupAsync(page, cancellationToken);
    }

    public async Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => Swap(await directory.LookupAsync(Swap(paths), cancellationToken));

    public async Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => Swap(await directory.HashAsync(Swap(paths), cancellationToken));

    public async Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    ) => [.. (await directory.FindAsync(queries, cancellationToken)).Select(Swap)];

    public IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        CancellationToken cancellationToken
    ) =>
        directory.ReadContentAsync(
            [
                .. requests.Select(request =>
                    request with
                    {
                        File = request.File with { Path = Swap(request.File.Path) },
                    }
                ),
            ],
            cancellationToken
        );

    public Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        directory.ReadCursorAsync(peer, cancellationToken);

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken) =>
        directory.WriteCursorAsync(peer, cursor, cancellationToken);

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) => directory.FindAccountsAsync(questions, cancellationToken);

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        directory.RestrictRootAsync(access, cancellationToken);

    public Task ResetIndexAsync(CancellationToken cancellationToken) => directory.ResetIndexAsync(cancellationToken);

    public Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    ) => throw OnlySends();

    public Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    ) => throw OnlySends();

    public IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken) =>
        throw OnlySends();

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) => throw OnlySends();

    public ValueTask DisposeAsync() => directory.DisposeAsync();

    private static NotSupportedException OnlySends() => new("A single file is only the source of a one-way sync.");

    private SyncPath Swap(SyncPath path) =>
        path == names[0] ? shownAs
        : path == shownAs ? names[0]
        : path;

    private List<SyncPath> Swap(IReadOnlyList<SyncPath> paths) => [.. paths.Select(Swap)];

    private List<SyncEntry> Swap(IReadOnlyList<SyncEntry> entries) =>
        [
            .. entries.Select(entry =>
                entry with
                {
                    Path = Swap(entry.Path),
                    LinkGroup = names.Count > 1 ? entry.LinkGroup : 0,
                }
            ),
        ];
}
