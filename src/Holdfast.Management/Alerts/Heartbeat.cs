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
)
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(10);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(2),
        };
        using var http = new HttpClient(handler) { Timeout = RequestLimit };
        (string Url, long At, bool Arrived)? last = null;
        while (true)
        {
            if (settings() is { HeartbeatUrl: { } url, HeartbeatSeconds: var seconds } && isWatching())
            {
                var interval = last is { Arrived: false } ? RetryDelay : TimeSpan.FromSeconds(seconds);
                if (last is not { } sent || sent.Url != url || time.GetElapsedTime(sent.At) > interval - Poll)
                    last = (url, time.GetTimestamp(), await SendAsync(http, new Uri(url), cancellationToken));
            }

            await Task.Delay(Poll, time, cancellationToken);
        }
    }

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
