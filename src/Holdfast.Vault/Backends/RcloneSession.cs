using System.Net;

namespace Holdfast.Vault.Backends;

/// <summary>One run of <c>rclone serve restic --stdio</c>: the REST protocol over HTTP/2 on its pipes.</summary>
internal sealed class RcloneSession : IProgramSession
{
    // rclone is silent while it retries a request, and until it has collected a whole listing.
    private const int TransferPatience = 5;
    private const int PackListPatience = 60;
    private const int WindowBytes = 4 << 20;

    private readonly Http2Handler _handler;
    private volatile bool _isAbandoned;

    private RcloneSession(string location, VaultProgram program, VaultConnectOptions options)
    {
        (Program, _handler) = (program, new(program.Stream));
        Rest = new(location, _handler, options with { StallTimeout = options.StallTimeout * TransferPatience });
        PackLister = new(location, _handler, options with { StallTimeout = options.StallTimeout * PackListPatience });
    }

    public VaultProgram Program { get; }

    public RestBackend Rest { get; }

    public RestBackend PackLister { get; }

    public bool IsOpen => !_isAbandoned && !Program.HasExited;

    public static async Task<RcloneSession> ConnectAsync(
        IVaultBackend backend,
        ProgramCommand command,
        VaultConnectOptions options,
        bool isReconnect,
        CancellationToken cancellationToken
    )
    {
        var timeout = options.Programs.RcloneTimeout
            ?? (command.CanPrompt ? VaultProgram.PromptTimeout : options.StallTimeout);
        var session = new RcloneSession(backend.Location, new(backend, command, options), options);
        var isConnected = false;
        try
        {
            // Any answer shows that it has started.
            using var guard = new StallGuard(timeout, options.Time, cancellationToken);
            using var http = new HttpMessageInvoker(session._handler, disposeHandler: false);
            using var request = new HttpRequestMessage(HttpMethod.Head, "http://localhost/config");
            using var response = await http.SendAsync(request, guard.Token);
            session.Program.MarkConnected();
            isConnected = true;
            return session;
        }
        catch (Exception error)
            when (error is HttpRequestException or IOException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            var passed = error is OperationCanceledException ? timeout : default(TimeSpan?);
            throw await session.Program.ExplainStartAsync(backend, passed, isReconnect);
        }
        finally
        {
            if (!isConnected)
                await session.DisposeAsync();
        }
    }

    /// <summary>Makes the next operation end this rclone and start another.</summary>
    public void Abandon() => _isAbandoned = true;

    public async ValueTask DisposeAsync()
    {
        Abandon();
        await Rest.DisposeAsync();
        await PackLister.DisposeAsync();
        _handler.Dispose();
        await Program.DisposeAsync();
    }

    private sealed class Http2Handler : DelegatingHandler
    {
        private Stream? _unused;

        public Http2Handler(Stream pipes)
        {
            _unused = pipes;
            InnerHandler = new SocketsHttpHandler
            {
                ConnectCallback = (_, _) =>
                    new(
                        Interlocked.Exchange(ref _unused, null) ?? throw new IOException("rclone closed the connection")
                    ),
                PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
                InitialHttp2StreamWindowSize = WindowBytes,
                AllowAutoRedirect = false,
                UseCookies = false,
                UseProxy = false,
            };
        }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
