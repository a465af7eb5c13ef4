using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;
using static Holdfast.Sync.Remote.WireDecoder;
using static Holdfast.Sync.Remote.WireEncoder;

namespace Holdfast.Sync.Remote;

/// <summary>An endpoint that a <see cref="SyncServer"/> serves at the other end of a stream.</summary>
/// <remarks>The endpoint's errors keep their kind, code, message and hint. Every answer is validated.</remarks>
public sealed partial class RemoteEndpoint : ISyncEndpoint
{
    private readonly ClientConnection _connection;

    internal RemoteEndpoint(ClientConnection connection) => _connection = connection;

    private Wire.Endpoint.EndpointClient Client => _connection.Client;

    /// <summary>Connects over an authenticated duplex stream, which it owns from then on, also on failure.</summary>
    /// <exception cref="HoldfastException"><c>sync.connection-lost</c> or <c>sync.protocol-version</c>.</exception>
    public static async Task<RemoteEndpoint> ConnectAsync(
        Stream stream,
        ConnectionOptions options,
        CancellationToken cancellationToken
    ) => new(await ClientConnection.OpenAsync(stream, options, ssh: null, cancellationToken));

    public async Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        Decode(await _connection.CallAsync(call => Client.DescribeAsync(new(), call), cancellationToken));

    public async Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) =>
        OnePerRequest<SyncAccount>(
            [
                .. Decode(
                    await _connection.CallAsync(
                        call => Client.FindAccountsAsync(Encode(questions), call),
                        cancellationToken
                    )
                ),
            ],
            questions.Count
        );

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        _connection.CallAsync(call => Client.RestrictRootAsync(Encode(access), call), cancellationToken);

    public async Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        Decode(await _connection.CallAsync(call => Client.OpenAsync(Encode(request), call), cancellationToken));

    public async Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        Decode(await _connection.CallAsync(call => Client.RefreshAsync(Encode(paths), call), cancellationToken));

    public async Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken)
    {
        var position = new Wire.Position { Sequence = sequence };
        return Decode(
            await _connection.CallAsync(call => Client.WaitForChangesAsync(position, call), cancellationToken)
        );
    }

    public async IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var position = new Wire.Position { Sequence = sequence };
        var previous = SyncPath.Root;
        await foreach (
            var part in _connection.StreamAsync(call => Client.ReadChanges(position, call), cancellationToken)
        )
        {
            var entries = Decode(part);
            foreach (var entry in entries)
            {
                WireLimits.Require(previous < entry.Path, "entries are not in path order");
                previous = entry.Path;
            }

            if (entries.Length > 0)
                yield return entries;
        }
    }

    public Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) =>
        JoinEntriesAsync(paths, _connection.StreamAsync(call => Client.Lookup(Encode(paths), call), cancellationToken));

    public Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => JoinEntriesAsync(paths, _connection.StreamAsync(call => Client.Hash(Encode(paths), call), cancellationToken));

    public async Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    )
    {
        var request = new Wire.Queries { Items = { queries.Select(Encode) } };
        var parts = _connection.StreamAsync(call => Client.Find(request, call), cancellationToken);
        var found = await WireLimits.JoinAsync<Wire.Entries, SyncEntry[]>(parts, part =>
        {
            WireLimits.Require(part.Items.Count <= FileQuery.MaxLimit, "a query has too many results");
            return [Decode(part)];
        });
        return OnePerRequest(found, queries.Count);
    }

    public async Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    )
    {
        var parts = _connection.StreamAsync(call => Client.Sign(call), EncodeParts(incoming), cancellationToken);
        return OnePerRequest(await WireLimits.JoinAsync(parts, part => Decode(part)), incoming.Count);
    }

    public async Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        Decode(
            await _connection.CallAsync(call => Client.ReadCursorAsync(new() { Peer = peer }, call), cancellationToken)
        );

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken) =>
        _connection.CallAsync(
            call => Client.WriteCursorAsync(new() { Peer = peer, Data = Encode(cursor) }, call),
            cancellationToken
        );

    public Task ResetIndexAsync(CancellationToken cancellationToken) =>
        _connection.CallAsync(call => Client.ResetIndexAsync(new(), call), cancellationToken);

    public async IAsyncEnumerable<VersionPage> ListVersionsAsync(
        VersionQuery query,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var filter = Encode(query);
        await foreach (
            var part in _connection.StreamAsync(call => Client.ListVersions(filter, call), cancellationToken)
        )
            yield return Decode(part);
    }

    public async Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    )
    {
        var request = new Wire.VersionIds { Items = { ids } };
        var results = await _connection.CallAsync(
            call => Client.RestoreVersionsAsync(request, call),
            cancellationToken
        );
        return OnePerRequest(Decode(results), ids.Count);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    internal Task SelectRootAsync(Wire.Root root, CancellationToken cancellationToken) =>
        _connection.CallAsync(call => Client.SelectRootAsync(root, call), cancellationToken);

    private static async Task<IReadOnlyList<SyncEntry>> JoinEntriesAsync(
        IReadOnlyList<SyncPath> paths,
        IAsyncEnumerable<Wire.Entries> parts
    )
    {
        var entries = await WireLimits.JoinAsync(parts, part => Decode(part));
        WireLimits.Require(entries.Select(entry => entry.Path).SequenceEqual(paths), "an answer is about other paths");
        return entries;
    }

    private static IReadOnlyList<T> OnePerRequest<T>(IReadOnlyList<T> results, int requests) =>
        results.Count == requests ? results : throw SyncErrors.InvalidData("an answer has the wrong number of results");
}
