using System.Runtime.CompilerServices;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

internal sealed partial class EndpointService
{
    private static async Task<Frame> ReadFrameAsync(IAsyncStreamReader<Frame> frames, CancellationToken token) =>
        await frames.MoveNext(token)
            ? frames.Current
            : throw RemoteErrors.ConnectionLost("the sender", "its data ended early");

    private static async IAsyncEnumerable<ContentBlock> ReadBlocksAsync(
        IAsyncStreamReader<Frame> frames,
        [EnumeratorCancellation] CancellationToken token
    )
    {
        while (true)
        {
            using var frame = await ReadFrameAsync(frames, token);
            if (frame.Header == Frame.End)
                yield break;
            yield return frame.ToBlock();
        }
    }

    private async Task ReadContentAsync(
        IAsyncStreamReader<Wire.FileRequests> parts,
        IServerStreamWriter<Frame> output,
        CancellationToken token
    )
    {
        var requests = await WireLimits.JoinAsync(parts.ReadAllAsync(token), part => WireDecoder.Decode(part));
        await foreach (var block in Target.ReadContentAsync(requests, token))
        {
            using var frame = new Frame(block.FileBytes, block.Data);
            await output.WriteAsync(frame, token);
        }
    }

    private async Task<Wire.Results> ApplyAsync(IAsyncStreamReader<Frame> frames, CancellationToken token)
    {
        RequireWritable();
        var (operations, length) = (new List<SyncOperation>(), 0);
        while (true)
        {
            using var frame = await ReadFrameAsync(frames, token);
            if (frame.Header is Frame.BeginContent or Frame.End)
            {
                var content = frame.Header == Frame.End ? null : ReadBlocksAsync(frames, token);
                WireLimits.Require(
                    content is not null || !operations.Exists(operation => operation.Kind == OperationKind.Write),
                    "a write has no content"
                );
                return WireEncoder.Encode(await Target.ApplyAsync(operations, content, token));
            }

            WireLimits.Require(frame.Header == Frame.Operations, "content arrived before its operations");
            operations.AddRange(WireDecoder.Decode(Wire.Operations.Parser.ParseFrom(frame.Data.Span)));
            length += frame.Data.Length;
            WireLimits.RequireList(operations.Count, length);
        }
    }

    /// <summary>Registers the calls that carry <see cref="Frame"/>s.</summary>
    internal sealed class ContentMethods : IServiceMethodProvider<EndpointService>
    {
        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<EndpointService> context)
        {
            context.AddDuplexStreamingMethod(Frame.Read, [], (service, parts, output, call) =>
                RunAsync(call, token => service.ReadContentAsync(parts, output, token))
            );
            context.AddClientStreamingMethod(Frame.Apply, [], (service, frames, call) =>
                CallAsync(call, token => service.ApplyAsync(frames, token))
            );
        }
    }
}
