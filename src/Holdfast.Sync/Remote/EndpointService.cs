using Grpc.Core;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using static Holdfast.Sync.Remote.WireDecoder;
using static Holdfast.Sync.Remote.WireEncoder;

namespace Holdfast.Sync.Remote;

/// <summary>Validates each request, calls the endpoint, and encodes its result or error.</summary>
internal sealed partial class EndpointService(ConnectionOptions options) : Wire.Endpoint.EndpointBase
{
    private static readonly Wire.Empty Nothing = new();

    private bool _selecting;

    /// <summary>Gets or sets what is served; null until the client has selected a root.</summary>
    public ServedRoot? Served { get; set; }

    /// <summary>Gets the function that opens the root that a client selects, if it may select one.</summary>
    public Func<Wire.Root, CancellationToken, Task<ServedRoot>>? OpenRoot { get; init; }

    /// <summary>Gets whether calls that would change files are refused.</summary>
    public bool ReadOnly { get; init; }

    private ISyncEndpoint Target => Served?.Endpoint ?? throw SyncErrors.InvalidData("no folder was selected");

    public override async Task Heartbeat(
        IAsyncStreamReader<Wire.Empty> requestStream,
        IServerStreamWriter<Wire.Empty> responseStream,
        ServerCallContext context
    )
    {
        await Task.WhenAll(SendAsync(), DiscardAsync());

        async Task SendAsync()
        {
            using var timer = new PeriodicTimer(options.HeartbeatInterval, options.Time);
            do await responseStream.WriteAsync(Nothing, context.CancellationToken);
            while (await timer.WaitForNextTickAsync(context.CancellationToken));
        }

        async Task DiscardAsync()
        {
            while (await requestStream.MoveNext(context.CancellationToken)) { }
        }
    }

    public override Task<Wire.Empty> SelectRoot(Wire.Root request, ServerCallContext context) =>
        RunAsync(context, async token =>
        {
            if (OpenRoot is null || Interlocked.Exchange(ref _selecting, true))
                throw SyncErrors.InvalidData("the folder is already selected");
            if (request.Locking)
                RequireWritable();
            Served = await OpenRoot(request, token);
        });

    public override Task<Wire.Description> Describe(Wire.Empty request, ServerCallContext context) =>
        CallAsync(context, async token => Encode(await Target.DescribeAsync(token)));

    public override Task<Wire.Accounts> FindAccounts(Wire.Accounts request, ServerCallContext context) =>
        CallAsync(context, async token => Encode(await Target.FindAccountsAsync(Decode(request), token)));

    public override Task<Wire.Empty> RestrictRoot(Wire.RootMetadata request, ServerCallContext context) =>
        RunAsync(context, token => Target.RestrictRootAsync(Decode(request)!, token));

    public override Task<Wire.Replica> Open(Wire.Opening request, ServerCallContext context) =>
        CallAsync(context, async token =>
        {
            // An epoch is stored, and would fence off any other sync of this folder with the same ID.
            if (request.Writable || request.CreateRoot || request.Epoch != 0)
                RequireWritable();
            return Encode(await Target.OpenAsync(Decode(request), token));
        });

    public override Task<Wire.State> Refresh(Wire.Paths request, ServerCallContext context) =>
        CallAsync(context, async token =>
            Encode(await Target.RefreshAsync(request.WholeTree ? null : Decode(request), token))
        );

    public override Task<Wire.State> WaitForChanges(Wire.Position request, ServerCallContext context) =>
        CallAsync(context, async token => Encode(await Target.WaitForChangesAsync(request.Sequence, token)));

    public override Task ReadChanges(
        Wire.Position request,
        IServerStreamWriter<Wire.Entries> responseStream,
        ServerCallContext context
    ) => RunAsync(context, async token =>
        {
            await foreach (var batch in Target.ReadChangesAsync(request.Sequence, token))
                await WriteAsync(responseStream, EncodeParts(batch), token);
        });

    public override Task Lookup(
        Wire.Paths request,
        IServerStreamWriter<Wire.Entries> responseStream,
        ServerCallContext context
    ) =>
        ListAsync(context, responseStream, async token =>
            EncodeParts(await Target.LookupAsync(Decode(request), token))
        );

    public override Task Hash(
        Wire.Paths request,
        IServerStreamWriter<Wire.Entries> responseStream,
        ServerCallContext context
    ) => ListAsync(context, responseStream, async token => EncodeParts(await Target.HashAsync(Decode(request), token)));

    public override Task Find(
        Wire.Queries request,
        IServerStreamWriter<Wire.Entries> responseStream,
        ServerCallContext context
    ) =>
        ListAsync(context, responseStream, async token =>
            from found in await Target.FindAsync(Decode(request), token)
            select new Wire.Entries { Items = { found.Select(Encode) } }
        );

    public override Task Sign(
        IAsyncStreamReader<Wire.Entries> requestStream,
        IServerStreamWriter<Wire.Signatures> responseStream,
        ServerCallContext context
    ) => ListAsync(context, responseStream, async token =>
        {
            var entries = await WireLimits.JoinAsync(requestStream.ReadAllAsync(token), part => Decode(part));
            var signatures = await Target.SignAsync(entries, token);
            return from part in WireLimits.Split(signatures, signature => signature.Length)
                select new Wire.Signatures { Items = { part.Select(Encode) } };
        });

    public override Task<Wire.Cursor> ReadCursor(Wire.Cursor request, ServerCallContext context) =>
        CallAsync(context, async token => new Wire.Cursor
        {
            Data = Encode(await Target.ReadCursorAsync(WireLimits.Name(request.Peer), token)),
        });

    public override Task<Wire.Empty> WriteCursor(Wire.Cursor request, ServerCallContext context) =>
        RunAsync(context, token => Target.WriteCursorAsync(WireLimits.Name(request.Peer), Decode(request), token));

    public override Task<Wire.Empty> ResetIndex(Wire.Empty request, ServerCallContext context) =>
        RunAsync(context, token => Target.ResetIndexAsync(token));

    public override Task ListVersions(
        Wire.VersionFilter request,
        IServerStreamWriter<Wire.Versions> responseStream,
        ServerCallContext context
    ) => RunAsync(context, async token =>
        {
            await foreach (var page in Target.ListVersionsAsync(Decode(request), token))
            {
                foreach (var problem in page.Problems)
                    await responseStream.WriteAsync(new() { Problems = { Encode(problem) } }, token);
                var known = page.Versions.Where(version =>
                    request.KnowsChanges || version.Change != KeptChange.Permissions
                );
                foreach (var part in WireLimits.Split(known.Select(Encode)))
                    await responseStream.WriteAsync(new() { Items = { part } }, token);
            }
        });

    public override Task<Wire.Results> RestoreVersions(Wire.VersionIds request, ServerCallContext context) =>
        CallAsync(context, async token =>
        {
            RequireWritable();
            return Encode(await Target.RestoreVersionsAsync(WireLimits.List(request.Items, WireLimits.Name), token));
        });

    public override Task ExchangeLocks(
        IAsyncStreamReader<Wire.LockMessage> requestStream,
        IServerStreamWriter<Wire.LockMessage> responseStream,
        ServerCallContext context
    ) => RunAsync(context, async token =>
        {
            var locks = Served?.Locks ?? throw LockErrors.NotEnabled();
            var incoming = requestStream.ReadAllAsync(token).Select(message => Decode(message));
            await foreach (var message in locks.ExchangeAsync(incoming, token))
                await responseStream.WriteAsync(new() { Data = Encode(message) }, token);
        });

    private static async Task<T> CallAsync<T>(ServerCallContext context, Func<CancellationToken, Task<T>> call)
    {
        try
        {
            return await call(context.CancellationToken);
        }
        catch (Exception error) when (error is not RpcException && !context.CancellationToken.IsCancellationRequested)
        {
            throw RemoteErrors.Encode(error);
        }
    }

    private static Task<Wire.Empty> RunAsync(ServerCallContext context, Func<CancellationToken, Task> call) =>
        CallAsync(context, async token =>
        {
            await call(token);
            return Nothing;
        });

    private static Task<Wire.Empty> ListAsync<T>(
        ServerCallContext context,
        IServerStreamWriter<T> output,
        Func<CancellationToken, Task<IEnumerable<T>>> call
    ) => RunAsync(context, async token =>
        {
            var parts = await call(token);

            // The whole answer is known, so its parts and the trailers can share packets.
            output.WriteOptions = new(WriteFlags.BufferHint);
            await WriteAsync(output, parts, token);
        });

    private static async Task WriteAsync<T>(
        IServerStreamWriter<T> output,
        IEnumerable<T> parts,
        CancellationToken token
    )
    {
        foreach (var part in parts)
            await output.WriteAsync(part, token);
    }

    private void RequireWritable()
    {
        if (ReadOnly)
        {
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "sync.read-only",
                "The server is read-only, so it can only be the source of a one-way sync.",
                "To write there, use a key whose forced command has no --read-only."
            );
        }
    }
}
