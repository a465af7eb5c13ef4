using System.Threading.Channels;

namespace Holdfast.Vault.Backends;

/// <summary>One SFTP connection. It sends requests without waiting and matches the replies by ID.</summary>
/// <remarks>When it is lost or stalls, every request fails with an <see cref="IOException"/>.</remarks>
internal sealed class SftpSession : IProgramSession
{
    private const uint ProtocolVersion = 3;

    private readonly VaultProgram _program;
    private readonly HashSet<string> _extensions;
    private readonly TimeSpan _stallTimeout;
    private readonly ITimer _watchdog;
    private readonly Lock _gate = new();
    private readonly Dictionary<uint, TaskCompletionSource<SftpReply>> _pending = [];
    private readonly Channel<ReadOnlyMemory<byte>> _outgoing = Channel.CreateUnbounded<ReadOnlyMemory<byte>>();
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _loops;
    private volatile string? _failure;
    private uint _lastId;

    private SftpSession(VaultProgram program, HashSet<string> extensions, VaultConnectOptions options)
    {
        (_program, _extensions, _stallTimeout) = (program, extensions, options.StallTimeout);
        _watchdog = options.Time.CreateTimer(
            _ => Fail($"the transfer stalled for {_stallTimeout.TotalSeconds:0} seconds"),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        _loops = Task.WhenAll(WriteRequestsAsync(), ReadRepliesAsync());
    }

    public bool IsOpen => _failure is null;

    public static async Task<SftpSession> ConnectAsync(
        IVaultBackend backend,
        ProgramCommand command,
        VaultConnectOptions options,
        bool isReconnect,
        CancellationToken cancellationToken
    )
    {
        var timeout = command.CanPrompt ? VaultProgram.PromptTimeout : options.StallTimeout;
        var program = new VaultProgram(backend, command, options);
        SftpSession? session = null;
        try
        {
            using var guard = new StallGuard(timeout, options.Time, cancellationToken);
            var extensions = await NegotiateAsync(program.Stream, guard.Token);
            program.MarkConnected();
            return session = new(program, extensions, options);
        }
        catch (InvalidDataException error)
        {
            throw ProgramErrors.NotSftp(backend, error.Message);
        }
        catch (Exception error)
            when (error is IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw await program.ExplainStartAsync(backend, error is IOException ? null : timeout, isReconnect);
        }
        finally
        {
            if (session is null)
                await program.DisposeAsync();
        }
    }

    public bool Supports(string extension) => _extensions.Contains(extension);

    /// <summary>Queues a request. It cannot be withdrawn, because half a packet would corrupt the stream.</summary>
    public Task<SftpReply> SendAsync(SftpRequest request)
    {
        lock (_gate)
        {
            if (_failure is { } failure)
                return Task.FromException<SftpReply>(new IOException(failure));
            if (_pending.Count == 0)
                _watchdog.Change(_stallTimeout, Timeout.InfiniteTimeSpan);
            var reply = new TaskCompletionSource<SftpReply>(TaskCreationOptions.RunContinuationsAsynchronously);
            _pending.Add(++_lastId, reply);
            _outgoing.Writer.TryWrite(request.Finish(_lastId));
            return reply.Task;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Fail("the connection was closed");
        await _closing.CancelAsync();
        await _loops;
        await _watchdog.DisposeAsync();
        await _program.DisposeAsync();
        _closing.Dispose();
    }

    private static async Task<HashSet<string>> NegotiateAsync(Stream stream, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(new SftpRequest(SftpMessage.Init).Finish(ProtocolVersion), cancellationToken);
        var reply = await SftpReply.ReceiveAsync(stream, cancellationToken);
        if (reply is not { Type: SftpMessage.Version, Id: ProtocolVersion })
            throw new InvalidDataException($"it does not support protocol version {ProtocolVersion}");
        HashSet<string> extensions = [];
        while (reply.HasMore)
        {
            extensions.Add(reply.ReadText());
            reply.ReadBytes(); // The extension's version.
        }

        return extensions;
    }

    private async Task WriteRequestsAsync()
    {
        try
        {
            await foreach (var packet in _outgoing.Reader.ReadAllAsync(_closing.Token))
                await _program.Stream.WriteAsync(packet, _closing.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The reader reports the cause.
        }
    }

    private async Task ReadRepliesAsync()
    {
        try
        {
            while (true)
            {
                var reply = await SftpReply.ReceiveAsync(_program.Stream, _closing.Token);
                lock (_gate)
                {
                    if (!_pending.Remove(reply.Id, out var request))
                        throw new InvalidDataException("it answered a request that was not sent");
                    request.SetResult(reply);
                    var due = _pending.Count > 0 ? _stallTimeout : Timeout.InfiniteTimeSpan;
                    _watchdog.Change(due, Timeout.InfiniteTimeSpan);
                }
            }
        }
        catch (InvalidDataException error)
        {
            Fail($"the server broke the SFTP protocol: {error.Message}");
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            if (IsOpen)
                Fail(await _program.ExplainEndAsync());
        }
    }

    private void Fail(string cause)
    {
        lock (_gate)
        {
            _failure ??= cause;
            foreach (var request in _pending.Values)
                request.SetException(new IOException(_failure));
            _pending.Clear();
        }
    }
}
