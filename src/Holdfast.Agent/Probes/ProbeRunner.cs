using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Secrets;
using Holdfast.Leash.Protocol;
using Holdfast.Store;

namespace Holdfast.Agent.Probes;

/// <summary>Asks once whether a resource works. When to ask, and how many failures count, is the role runner's.</summary>
public sealed class ProbeRunner(TimeProvider time) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false, // A redirect is an answer: the service works.
        UseCookies = false,
        PooledConnectionLifetime = TimeSpan.Zero, // A kept connection would go on working when no new client gets in.
        SslOptions = AnyCertificate(),
    })
    {
        Timeout = System.Threading.Timeout.InfiniteTimeSpan,
    };

    /// <summary>Asks once. No answer within the probe's timeout counts as failed.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="LeashRefusedException">The lease is over or the epoch closed: that says nothing about the resource.</exception>
    /// <exception cref="SocketException">This process has no descriptor or memory left to ask with: nor does that.</exception>
    public async Task<ProbeOutcome> AskAsync(ProbeSpec probe, ProbeContext context, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(probe.Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var complaint = probe.Kind switch
            {
                ProbeKind.Tcp => await AskTcpAsync(probe.Target!, linked.Token),
                ProbeKind.Http => await AskHttpAsync(probe.Target!, linked.Token),
                // The leash counts the time of a command and kills it; the caller's token is only for giving up.
                _ => await AskCommandAsync(probe, context, cancellationToken),
            };
            return complaint is null ? ProbeOutcome.Well : Failed(probe, complaint);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Failed(probe, $"no response within {Durations.Format(probe.Timeout)}");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>A service is asked by its address, and nothing secret is sent.</summary>
    private static SslClientAuthenticationOptions AnyCertificate()
    {
        var options = new SslClientAuthenticationOptions();
        AuthorityTrust.Judge(options, (_, _) => true);
        return options;
    }

    private static async Task<string?> AskTcpAsync(string target, CancellationToken cancellationToken)
    {
        var (host, port) = ProbeTarget.Split(target);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await client.ConnectAsync(host, port, cancellationToken);
            return null; // Closed in good order: a service takes a reset for a client that broke off, and PostgreSQL, among others, writes a line about each.
        }
        catch (SocketException error) when (!IsOwnTrouble(error))
        {
            return Describe(error.SocketErrorCode);
        }
    }

    private async Task<string?> AskHttpAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await _http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var status = (int)response.StatusCode;
            return status is >= 200 and < 400 ? null : string.Create(CultureInfo.InvariantCulture, $"status {status}");
        }
        catch (HttpRequestException error)
        {
            if (error.InnerException is not SocketException socket) return error.InnerException?.Message ?? error.Message;
            return IsOwnTrouble(socket) ? throw socket : Describe(socket.SocketErrorCode);
        }
    }

    private static async Task<string?> AskCommandAsync(ProbeSpec probe, ProbeContext context, CancellationToken cancellationToken)
    {
        try
        {
            var result = await context.Leash.RunAsync(new RunRequest
            {
                Unit = context.Unit,
                Warrant = context.Warrant,
                Command = [.. probe.Command],
                Environment = context.RunAs.Environment,
                User = context.RunAs.User,
                Directory = context.RunAs.Directory,
                Timeout = probe.Timeout,
            }, cancellationToken);
            context.OnResult?.Invoke(result);
            return result.TimedOut ? $"no response within {Durations.Format(probe.Timeout)}"
                : result.ExitCode != 0 ? $"exit {result.ExitCode.ToString(CultureInfo.InvariantCulture)}: {ResourceFailure.LastLine(context.RunAs.Redact(result.Output))}"
                : null;
        }
        catch (LeashRefusedException refusal) when (refusal.Code == "leash.failed")
        {
            return refusal.Message; // Not executable, no such account: the command's fault.
        }
    }

    private static ProbeOutcome Failed(ProbeSpec probe, string complaint) => new(probe.Kind switch
    {
        ProbeKind.Tcp => $"tcp {probe.Target}: {complaint}",
        ProbeKind.Http => $"http {SecretText.Mask(probe.Target!)}: {complaint}",
        _ => $"command {probe.Command[0]}: {complaint}",
    });

    private static bool IsOwnTrouble(SocketException error) => error.SocketErrorCode is SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable;

    private static string Describe(SocketError error) => error switch
    {
        SocketError.ConnectionRefused => "connection refused",
        SocketError.HostUnreachable => "no route to host",
        SocketError.NetworkUnreachable => "network unreachable",
        SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => "the host name could not be resolved",
        SocketError.TimedOut => "connection timed out",
        SocketError.ConnectionReset => "connection reset",
        _ => new SocketException((int)error).Message,
    };
}
