namespace Holdfast.Sync.Model;

/// <summary>One session's connection to a directory tree and its index.</summary>
/// <remarks>
/// <para>
/// Calls overlap, also several <see cref="ApplyAsync"/> calls, so none may block its caller's thread, and a slow stream
/// must not hold up other calls. A list has at most <see cref="MaxBatch"/> items. Results have the order and the length
/// of their requests.
/// </para>
/// <para>
/// A problem with one path is a result. An exception (<see cref="HoldfastException"/>) concerns the whole endpoint: the
/// session disposes the connection and makes a new one. Once the root is unmounted or replaced, every call throws.
/// </para>
/// </remarks>
public interface ISyncEndpoint : IAsyncDisposable
{
    const int MaxBatch = 1024;

    /// <summary>The longest cursor in bytes.</summary>
    const int MaxCursorLength = 1 << 20;

    /// <summary>Describes the root, which may be missing. Writes nothing and needs no <see cref="OpenAsync"/>.</summary>
    Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Looks up the machine's accounts. Needs revision 2, and no <see cref="OpenAsync"/>.</summary>
    Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    );

    /// <summary>Gives the root an owner, a mode and an access ACL. Needs revision 2.</summary>
    Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken);

    /// <summary>Opens or creates the index, once per connection. Does not wait for a scan.</summary>
    Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken);

    /// <summary>Updates the index with every change that was made before the call.</summary>
    /// <param name="paths">
    /// The paths to examine now, or null for the whole tree. That takes a full scan, unless a watcher has run without a
    /// gap since the last one.
    /// </param>
    Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken);

    /// <summary>
    /// Returns as soon as the index's sequence number exceeds <paramref name="sequence"/>, whether by a local change or
    /// by an operation. With -1 it returns at once. Throws when the endpoint fails in the meantime.
    /// </summary>
    Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken);

    /// <summary>
    /// Streams the entries, including tombstones, whose sequence number exceeds <paramref name="sequence"/>, in path
    /// order. The cost follows their number. Entries that change during the call may be left out.
    /// </summary>
    IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(long sequence, CancellationToken cancellationToken);

    /// <summary>
    /// Reads entries from the index. A path that the filters exclude is <see cref="EntryKind.Excluded"/>, and one
    /// beneath an unknown directory is <see cref="EntryKind.Unknown"/>, with or without a row. Any other path without
    /// a row is <see cref="SyncEntry.Missing"/>.
    /// </summary>
    Task<IReadOnlyList<SyncEntry>> LookupAsync(IReadOnlyList<SyncPath> paths, CancellationToken cancellationToken);

    /// <summary>
    /// Like <see cref="LookupAsync"/>, but first computes and stores the missing hashes of files. A file that changed
    /// on disk is rescanned and may come back without a hash. One that cannot be read comes back as unknown.
    /// </summary>
    Task<IReadOnlyList<SyncEntry>> HashAsync(IReadOnlyList<SyncPath> paths, CancellationToken cancellationToken);

    /// <summary>Finds files by size, hash or link group.</summary>
    Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// For each file that is about to arrive, describes the data that this endpoint already has: the current file at
    /// that path, and what an interrupted transfer left. A signature is empty if there is none.
    /// </summary>
    Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Streams the files in order, and stores the hashes that it computes on the way. A file that is stale, changes
    /// while it is read or cannot be read is marked in the stream, and the receiver reports it.
    /// </summary>
    IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Stages the content of every write and copy, then applies the operations in order, and returns when files and
    /// index are durable. A copy therefore reads its origin as it was before the batch. If the stream breaks, what
    /// arrived of a large file is kept for <see cref="SignAsync"/>.
    /// </summary>
    /// <param name="content">Another endpoint's stream with one file for each write, or null without writes.</param>
    Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    );

    /// <summary>Reads what <see cref="WriteCursorAsync"/> stored in this index; empty if nothing.</summary>
    Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken);

    /// <summary>Durably stores a session's progress with one peer. The endpoint does not interpret it.</summary>
    Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken);

    /// <summary>
    /// Discards the entries and cursors and takes a new replica ID, because a peer has proved that the index was rolled
    /// back. The epoch stays. The session then reconnects.
    /// </summary>
    Task ResetIndexAsync(CancellationToken cancellationToken);

    /// <summary>Lists the tree's kept versions, newest first. Needs no <see cref="OpenAsync"/>.</summary>
    IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken);

    /// <summary>
    /// Restores kept versions to their paths as local changes, and keeps what they replace. Needs no
    /// <see cref="OpenAsync"/>.
    /// </summary>
    Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    );
}
