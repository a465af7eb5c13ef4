using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>A gRPC channel over one stream, with heartbeats. It never reconnects.</summary>
internal sealed class ClientConnection : IAsyncDisposable
{
    private readonly MonitoredStream _stream;
    private readonly ConnectionOptions _options;
    private readonly SshProcess? _ssh;
    private readonly GrpcChannel _channel;
    private readonly Task _heartbeats;
    private bool _used;

    /// <param name="ssh">The process behind the stream, which explains a lost connection and ends with it.</param>
    private ClientConnection(Stream stream, ConnectionOptions options, SshProcess? ssh)
    {
        (_stream, _options, _ssh) = (new(stream, options), options, ssh);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, _) =>
                Interlocked.Exchange(ref _used, true) ? throw new IOException("The stream is closed.") : new(_stream),
            InitialHttp2StreamWindowSize = WireLimits.StreamWindow,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
        };

        // The name is never resolved.
        _channel = GrpcChannel.ForAddress(
            "http://endpoint",
            new()
            {
                HttpHandler = handler,
                DisposeHttpClient = true,
                MaxReceiveMessageSize = WireLimits.MaxMessageLength,
                MaxSendMessageSize = WireLimits.MaxMessageLength,
                CompressionProviders = [],
            }
        );
        Invoker = _channel.CreateCallInvoker();
        Client = new(Invoker);
        _heartbeats = Task.Run(ExchangeHeartbeatsAsync);
    }

    public CallInvoker Invoker { get; }

    public Wire.Endpoint.EndpointClient Client { get; }

    /// <summary>Reads the greeting. On failure, the stream is disposed.</summary>
    public static async Task<ClientConnection> OpenAsync(
        Stream stream,
        ConnectionOptions options,
        SshProcess? ssh,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(options.GreetingTimeout, options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await Greeting.ReadAsync(stream, options.PeerName, linked.Token);
            return new(stream, options, ssh);
        }
        catch (Exception error)
        {
            await stream.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();
            if (error is IOException && ssh is not null)
                throw await ssh.ExplainStartFailureAsync(cancellationToken);
            if (error is IOException or OperationCanceledException)
            {
                var cause = error is IOException ? "it closed before the greeting" : Silence(options.GreetingTimeout);
                throw RemoteErrors.ConnectionLost(options.PeerName, cause);
            }

            throw;
        }
    }

    /// <summary>Writes a message. A failure is not reported, because the call's response has the cause.</summary>
    public static async Task<bool> TryWriteAsync<T>(IClientStreamWriter<T> writer, T message, bool flush = false)
    {
        try
        {
            writer.WriteOptions = flush ? null : new(WriteFlags.BufferHint);
            await writer.WriteAsync(message);
            return true;
        }
        catch (Exception error) when (IsTransportError(error))
        {
            return false;
        }
    }

    /// <summary>Writes the last messages and ends the request. See <see cref="TryWriteAsync"/>.</summary>
    public static async Task CompleteAsync<T>(IClientStreamWriter<T> writer, IEnumerable<T> messages)
    {
        foreach (var message in messages)
        {
            if (!await TryWriteAsync(writer, message))
                return;
        }

        try
        {
            await writer.CompleteAsync();
        }
        catch (Exception error) when (IsTransportError(error)) { }
    }

    /// <summary>Runs a step of a call, and converts gRPC's exceptions to the endpoint's.</summary>
    public async Task<T> GuardAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken)
    {
        try
        {
            return await step();
        }
        catch (Exception error) when (IsTransportError(error))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw await ExplainAsync(error, cancellationToken);
        }
    }

    public Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellationToken) =>
        GuardAsync(
            async () =>
            {
                using var call = start(new(cancellationToken: cancellationToken));
                return await call;
            },
            cancellationToken
        );

    public async IAsyncEnumerable<T> StreamAsync<T>(
        Func<CallOptions, AsyncServerStreamingCall<T>> start,
        [EnumeratorCancellation] CancellationToken token
    )
    {
        using var call = await GuardAsync(() => Task.FromResult(start(new(cancellationToken: token))), token);
        while (await GuardAsync(() => call.ResponseStream.MoveNext(token), token))
            yield return call.ResponseStream.Current;
    }

    /// <summary>Sends a list in parts, then streams the response.</summary>
    public async IAsyncEnumerable<TResponse> StreamAsync<TRequest, TResponse>(
        Func<CallOptions, AsyncDuplexStreamingCall<TRequest, TResponse>> start,
        IEnumerable<TRequest> parts,
        [EnumeratorCancellation] CancellationToken token
    )
    {
        using var call = await GuardAsync(() => Task.FromResult(start(new(cancellationToken: token))), token);
        await CompleteAsync(call.RequestStream, parts);
        while (await GuardAsync(() => call.ResponseStream.MoveNext(token), token))
            yield return call.ResponseStream.Current;
    }

    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        _channel.Dispose();
        await _heartbeats;
        if (_ssh is not null)
            await _ssh.StopAsync(wait: !_stream.TimedOut);
    }

    private static bool IsTransportError(Exception error) =>
        error is RpcException or IOException or OperationCanceledException or InvalidOperationException;

    private static string Silence(TimeSpan timeout) => $"nothing arrived for {Durations.Format(timeout)}";

    private async Task<HoldfastException> ExplainAsync(Exception error, CancellationToken cancellationToken)
    {
        if (error is RpcException failed)
        {
            if ((RemoteErrors.Decode(failed) ?? failed.Status.DebugException as HoldfastException) is { } sent)
                return sent;
            if (failed.Status.DebugException is InvalidProtocolBufferException)
                return SyncErrors.InvalidData("a message is malformed");
            if (failed.StatusCode == StatusCode.ResourceExhausted)
                return SyncErrors.InvalidData("a message is longer than 5 MiB");
            if (failed.StatusCode == StatusCode.Unimplemented)
                return SyncErrors.InvalidData($"{_options.PeerName} does not support a request");
        }

        var cause =
            _stream.TimedOut ? Silence(_options.Timeout)
            : _ssh is null ? null
            : await _ssh.ReadLastWordsAsync(cancellationToken);
        return RemoteErrors.ConnectionLost(_options.PeerName, cause ?? "it was closed");
    }

    private async Task ExchangeHeartbeatsAsync()
    {
        var closed = _stream.Closed;
        try
        {
            using var call = Client.Heartbeat(cancellationToken: closed);
            await Task.WhenAll(SendAsync(call.RequestStream), DiscardAsync(call.ResponseStream));
        }
        catch (Exception error) when (IsTransportError(error))
        {
            // The other calls report the lost connection.
        }

        async Task SendAsync(IClientStreamWriter<Wire.Empty> writer)
        {
            using var timer = new PeriodicTimer(_options.HeartbeatInterval, _options.Time);
            while (await TryWriteAsync(writer, new(), flush: true))
                await timer.WaitForNextTickAsync(closed);
        }

        async Task DiscardAsync(IAsyncStreamReader<Wire.Empty> reader)
        {
            while (await reader.MoveNext(closed)) { }
        }
    }
}
