using System.Net.Sockets;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Http;
using Holdfast.Linux.Notify;

namespace Holdfast.Contracts.Helpers.Syncs;

/// <summary>A sync worker's connection to its agent. It reconnects when the agent restarts.</summary>
public sealed class SyncAgentLink(string socketPath, TimeProvider time)
{
    /// <summary>The environment variable with the path of the worker's socket.</summary>
    public const string SocketVariable = "HOLDFAST_SYNC_SOCKET";

    /// <summary>The argument of <c>holdfast worker</c> for an endpoint. It gets no assignment.</summary>
    public const string EndpointWorker = "sync-endpoint";

    /// <summary>The same for the session of a test or preview, which only answers requests.</summary>
    public const string TrialWorker = "sync-trial";

    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<WriterQuery, TaskCompletionSource<FileWriter?>> _queries = [];
    private SyncChannel? _channel;
    private byte[]? _report;

    /// <summary>Sends the worker's state, unless it is unchanged. A new agent gets the latest one again.</summary>
    public void Report(SessionReport report) => Report(new SyncMessage { SessionReport = report });

    /// <inheritdoc cref="Report(SessionReport)"/>
    public void Report(EndpointReport report) => Report(new SyncMessage { EndpointReport = report });

    /// <summary>
    /// Has the agent find a file's writer, which the worker's PID namespace hides. Returns null if there is none, the
    /// agent is restarting or the worker is not root.
    /// </summary>
    public Task<FileWriter?> FindWriterAsync(ulong device, ulong inode, CancellationToken cancellationToken)
    {
        var query = new WriterQuery(device, inode);
        lock (_gate)
        {
            if (_channel is null)
                return Task.FromResult<FileWriter?>(null);
            if (!_queries.TryGetValue(query, out var answer))
            {
                _queries[query] = answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _channel.Send(SyncChannel.Encode(new() { WriterQuery = query }));
            }

            return answer.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Runs until it is cancelled, and then sends what is still queued.</summary>
    /// <param name="configure">Receives each message with a configuration, in order. It must not block.</param>
    /// <param name="handle">Answers a request; calls overlap. An exception becomes the reply's problem.</param>
    public async Task RunAsync(
        Action<SyncMessage> configure,
        Func<SyncRequest, CancellationToken, Task<SyncReply>> handle,
        CancellationToken cancellationToken
    )
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            using (var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
            {
                try
                {
                    await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellationToken);
                    using var channel = new SyncChannel(socket);
                    await ServeAsync(channel, configure, handle, cancellationToken);
                }
                catch (Exception error) when (error is SocketException or OperationCanceledException)
                {
                    // The agent is restarting, or the worker is stopping.
                }
            }

            await Task.WhenAny(Task.Delay(ReconnectDelay, time, cancellationToken)); // The loop ends on cancellation.
        }
    }

    private async Task ServeAsync(
        SyncChannel channel,
        Action<SyncMessage> configure,
        Func<SyncRequest, CancellationToken, Task<SyncReply>> handle,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
        {
            _channel = channel;
            channel.Send(_report ?? SyncChannel.Encode(new())); // The agent waits for a first message.
        }

        try
        {
            while (await channel.ReceiveAsync(cancellationToken) is { } message)
            {
                if (message.Request is { } request)
                    _ = Task.Run(() => AnswerAsync(channel, request, handle, cancellationToken), cancellationToken);
                else if (message.SessionConfig is not null || message.EndpointConfig is not null)
                    configure(message);
                else if (message.WriterQuery is { } answered)
                    Complete(answered);
            }
        }
        finally
        {
            lock (_gate)
            {
                _channel = null;
                _queries.Keys.ToList().ForEach(Complete);
            }

            await Task.WhenAny(channel.DrainAsync(), Task.Delay(ReconnectDelay * 5, time, CancellationToken.None));
        }
    }

    private static async Task AnswerAsync(
        SyncChannel channel,
        SyncRequest request,
        Func<SyncRequest, CancellationToken, Task<SyncReply>> handle,
        CancellationToken cancellationToken
    )
    {
        byte[] frame;
        try
        {
            frame = SyncChannel.Encode(
                new() { Reply = await handle(request, cancellationToken) with { Id = request.Id } }
            );
            if (frame.Length > SyncChannel.MaxMessageBytes)
                throw new IOException("The result is too large. Use a lower limit.");
        }
        catch (Exception error)
        {
            var problem =
                error as HoldfastException ?? new(ErrorKind.Unavailable, "sync.request-failed", error.Message);
            frame = SyncChannel.Encode(
                new()
                {
                    Reply = new() { Id = request.Id, Problem = ApiProblems.From(problem) },
                }
            );
        }

        channel.Send(frame);
    }

    private void Complete(WriterQuery answered)
    {
        lock (_gate)
        {
            if (_queries.Remove(answered with { Writer = null }, out var answer))
                answer.SetResult(answered.Writer);
        }
    }

    private void Report(SyncMessage message)
    {
        var frame = SyncChannel.Encode(message);
        lock (_gate)
        {
            if (frame.AsSpan().SequenceEqual(_report))
                return;
            _report = frame;
            _channel?.Send(frame);
        }
    }
}
