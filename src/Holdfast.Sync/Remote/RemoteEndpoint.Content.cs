using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

public sealed partial class RemoteEndpoint
{
    public async IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var frames = _connection.StreamAsync(
            call => _connection.Invoker.AsyncDuplexStreamingCall(Frame.Read, host: null, call),
            from part in WireLimits.Split(requests.Select(WireEncoder.Encode))
            select new Wire.FileRequests { Items = { part } },
            cancellationToken
        );
        await foreach (var frame in frames)
        {
            using (frame)
                yield return frame.ToBlock();
        }
    }

    public async Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    )
    {
        var options = new CallOptions(cancellationToken: cancellationToken);
        using var call = await _connection.GuardAsync(
            () => Task.FromResult(_connection.Invoker.AsyncClientStreamingCall(Frame.Apply, host: null, options)),
            cancellationToken
        );
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sending = Task.Run(
            () => SendAsync(call.RequestStream, operations, content, answered.Token),
            CancellationToken.None
        );
        try
        {
            var results = await _connection.GuardAsync(() => call.ResponseAsync, cancellationToken);
            return OnePerRequest(WireDecoder.Decode(results), operations.Count);
        }
        finally
        {
            // The content is no longer in use after this method. If reading it failed, that error is the cause of the
            // server's, and replaces it.
            await answered.CancelAsync();
            await sending;
        }
    }

    private static async Task SendAsync(
        IClientStreamWriter<Frame> writer,
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken answered
    )
    {
        try
        {
            foreach (var part in WireLimits.Split(operations.Select(WireEncoder.Encode)))
            {
                if (!await TrySendAsync(Frame.Operations, new Wire.Operations { Items = { part } }.ToByteArray()))
                    return;
            }

            if (content is not null)
            {
                if (!await TrySendAsync(Frame.BeginContent, default))
                    return;
                await foreach (var block in content.WithCancellation(answered))
                {
                    if (!await TrySendAsync(block.FileBytes, block.Data, flush: true))
                        return;
                }
            }

            await TrySendAsync(Frame.End, default);
        }
        catch (OperationCanceledException) when (answered.IsCancellationRequested) { }
        finally
        {
            // Unlike cancelling the call, this lets the server store what is still under way, for a later resume.
            await ClientConnection.CompleteAsync(writer, []);
        }

        async Task<bool> TrySendAsync(long header, ReadOnlyMemory<byte> data, bool flush = false)
        {
            using var frame = new Frame(header, data);
            return await ClientConnection.TryWriteAsync(writer, frame, flush);
        }
    }
}
