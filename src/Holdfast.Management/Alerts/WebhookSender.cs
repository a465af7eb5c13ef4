using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>
/// Posts messages as JSON. Header <c>Holdfast-Delivery</c> is the message's id, the same with every try; <c>Holdfast-Signature: t=SECONDS,v1=HEX</c> is the HMAC-SHA256, with the channel's
/// secret, of <c>SECONDS.BODY</c>: a receiver that compares it and refuses old times knows who sends.
/// </summary>
/// <param name="cluster">The cluster's name.</param>
public sealed class WebhookSender(string cluster, TimeProvider time) : IDisposable
{
    // Escaping every non-ASCII character could exceed ntfy's limit on the size of a request.
    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false, // A receiver must not send us, and what we sign, somewhere else.
        UseCookies = false, UseProxy = true, ConnectTimeout = TimeSpan.FromSeconds(10), MaxResponseHeadersLength = 16, PooledConnectionLifetime = TimeSpan.FromMinutes(2),
    })
    {
        Timeout = System.Threading.Timeout.InfiniteTimeSpan, // Each message has its own.
    };

    /// <summary>Sends one message.</summary>
    /// <exception cref="AlertDeliveryException">The answer was not 2xx, or none came.</exception>
    public async Task SendAsync(WebhookChannel channel, AlertDelivery delivery, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var secret = channel.SecretFile is { } file ? await SecretFile.ReadAsync(file, cancellationToken) : channel.Secret;
        var body = channel.Format is null
            ? JsonSerializer.SerializeToUtf8Bytes(
                new WebhookBody(delivery.Id, now, cluster, delivery.Message), AlertJson.Default.WebhookBody)
            : Encoding.UTF8.GetBytes(WebhookPayloads.Of(channel, secret, cluster, delivery).ToJsonString(Compact));
        using var request = new HttpRequestMessage(HttpMethod.Post, WebhookPayloads.TargetOf(channel));
        request.Content = new ByteArrayContent(body);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json", "utf-8");
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("holdfast", null));
        request.Headers.Add("Holdfast-Delivery", delivery.Id);
        if (secret is not null && channel.Format == WebhookFormat.Ntfy)
            request.Headers.Authorization = secret.All(letter => letter is > ' ' and < '\x7f')
                ? new AuthenticationHeaderValue("Bearer", secret)
                : throw new AlertDeliveryException("its access token has an invalid character", permanent: false);
        else if (secret is not null && channel.Format != WebhookFormat.PagerDuty)
            request.Headers.Add("Holdfast-Signature", Sign(secret, now, body));

        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(channel.TimeoutSeconds), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, patience.Token);
        try
        {
            // The body of a successful response is not awaited, because it may never end.
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (answer.IsSuccessStatusCode) return;
            var reason = await ReceiverError.DescribeAsync(answer, new Uri(channel.Url), secret, either.Token);
            throw new AlertDeliveryException(reason, IsPermanent(answer.StatusCode))
            {
                RetryAfter = PauseOf(answer, now),
            };
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertDeliveryException($"{Host(channel)} did not respond within {channel.TimeoutSeconds} s", permanent: false, exception);
        }
        catch (HttpRequestException exception)
        {
            throw new AlertDeliveryException($"{Host(channel)}: {(exception.InnerException ?? exception).Message.TrimEnd('.')}", permanent: false, exception);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private static string Sign(string secret, DateTimeOffset at, byte[] body)
    {
        var seconds = at.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        byte[] signed = [.. Encoding.ASCII.GetBytes($"{seconds}."), .. body];
        return $"t={seconds},v1={Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), signed))}";
    }

    // The rest of the URL may be a secret of its own, as chat services have it.
    private static string Host(WebhookChannel channel) => new Uri(channel.Url).Host;

    private static TimeSpan? PauseOf(HttpResponseMessage answer, DateTimeOffset now)
    {
        // Some services send fractions of a second, which HTTP does not allow.
        if (answer.Headers.NonValidated.TryGetValues("Retry-After", out var text)
            && double.TryParse($"{text}", NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds >= 0)
            return TimeSpan.FromSeconds(Math.Min(seconds, AlertTiming.GiveUp.TotalSeconds));
        return answer.Headers.RetryAfter?.Date - (answer.Headers.Date ?? now)
            ?? (answer.StatusCode == HttpStatusCode.TooManyRequests ? AlertTiming.BackOff(1) : null);
    }

    private static bool IsRedirect(HttpStatusCode status) => (int)status is >= 300 and < 400;

    private static bool IsPermanent(HttpStatusCode status) =>
        IsRedirect(status) || ((int)status is >= 400 and < 500 && status is not (HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound));
}
