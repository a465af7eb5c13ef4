using System.Runtime.CompilerServices;
using Grpc.Core;
using Holdfast.Sync.Locking;

namespace Holdfast.Sync.Remote;

public sealed partial class RemoteEndpoint : ILockPeer
{
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ExchangeAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var call = await _connection.GuardAsync(
            () => Task.FromResult(Client.ExchangeLocks(cancellationToken: ended.Token)),
            cancellationToken
        );
        var sending = SendLocksAsync(call.RequestStream, incoming, ended.Token);
        try
        {
            while (await _connection.GuardAsync(() => call.ResponseStream.MoveNext(ended.Token), cancellationToken))
                yield return WireDecoder.Decode(call.ResponseStream.Current);
        }
        finally
        {
            await ended.CancelAsync();
            await sending;
        }
    }

    private static async Task SendLocksAsync(
        IClientStreamWriter<Wire.LockMessage> writer,
        IAsyncEnumerable<ReadOnlyMemory<byte>> messages,
        CancellationToken ended
    )
    {
        try
        {
            await foreach (var message in messages.WithCancellation(ended))
            {
                if (
                    !await ClientConnection.TryWriteAsync(
                        writer,
                        new() { Data = WireEncoder.Encode(message) },
                        flush: true
                    )
                )
                    return;
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested) { }
        finally
        {
            await ClientConnection.CompleteAsync(writer, []);
        }
    }
}
