using Holdfast.Contracts.Settings;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>A dead man's switch: posts to a URL for as long as alerts work, so that its receiver notices silence.</summary>
/// <param name="settings">The current settings.</param>
/// <param name="isWatching">Whether the cluster has quorum and the alert rules are being evaluated.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where failures go.</param>
internal sealed partial class Heartbeat(
    Func<ManagementSettings> settings,
    Func<bool> isWatching,
    TimeProvider time,
    ILogger<Heartbeat> logger
) : IDisposable
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(10);

    private readonly Lazy<HttpClient> _http = new(Connect);
    private (string Url, long At, bool Arrived)? _last;

    /// <summary>Posts if that is due, and returns when it is next.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        if (settings() is not { HeartbeatUrl: { } url, HeartbeatSeconds: var seconds } || !isWatching())
            return Feed.Rule.Refresh;
        if (_last?.Url != url || TimeLeft() <= TimeSpan.Zero)
            _last = (url, time.GetTimestamp(), await SendAsync(_http.Value, new Uri(url), cancellationToken));
        return TimeLeft();

        TimeSpan TimeLeft() =>
            (_last!.Value.Arrived ? TimeSpan.FromSeconds(seconds) : RetryDelay)
            - Margin
            - time.GetElapsedTime(_last.Value.At);
    }

    public void Dispose()
    {
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }

    private static HttpClient Connect() =>
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                PooledConnectionLifetime = TimeSpan.FromMinutes(2),
            }
        )
        {
            Timeout = RequestLimit,
        };

    // The log has only the host, because the path is the receiver's secret.
    private async Task<bool> SendAsync(HttpClient http, Uri url, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url);
            using var response = await http.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            if (!response.IsSuccessStatusCode)
                LogFailed(logger, url.Host, $"HTTP {(int)response.StatusCode}");
            return response.IsSuccessStatusCode;
        }
        catch (Exception error)
            when (error is HttpRequestException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            LogFailed(logger, url.Host, error.Message);
            return false;
        }
    }

    [LoggerMessage(6318, LogLevel.Warning, "The heartbeat to {Host} failed and will be retried: {Reason}")]
    private static partial void LogFailed(ILogger logger, string host, string reason);
}
