using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Management.Alerts;

/// <summary>Describes an HTTP error with the receiver's own text.</summary>
internal static partial class ReceiverError
{
    private const int MaxBytes = 8192;
    private const int MaxLength = 220;
    private const int ShortestToken = 8;

    /// <summary>Viewers see the result, so it omits the secret and the URL's path and query.</summary>
    public static async Task<string> DescribeAsync(
        HttpResponseMessage response,
        Uri url,
        string? secret,
        CancellationToken cancellationToken
    )
    {
        var status = $"{url.Host} returned HTTP {(int)response.StatusCode}";
        if ((int)response.StatusCode is >= 300 and < 400)
            return $"{status} (redirects are not followed)";

        var text = await ReadStartAsync(response.Content, cancellationToken);
        foreach (var credential in Credentials(url, secret))
            text = text.Replace(credential, "***", StringComparison.Ordinal);
        text = TagsAndSpace().Replace(text, " ").Trim().TrimEnd('.');
        return text.Length == 0 ? status : $"{status}: {AlertText.Truncate(text, MaxLength)}";
    }

    private static IEnumerable<string> Credentials(Uri url, string? secret) =>
        url
            .PathAndQuery.Split('/', '?', '&', '=')
            .Where(part => part.Length >= ShortestToken)
            .Concat([url.PathAndQuery, url.AbsolutePath, Uri.EscapeDataString(secret ?? "")])
            .Where(part => part is not ("" or "/"))
            .SelectMany(part => (string[])[part, Uri.UnescapeDataString(part)])
            .OrderByDescending(part => part.Length);

    private static async Task<string> ReadStartAsync(HttpContent content, CancellationToken cancellationToken)
    {
        try
        {
            var buffer = new byte[MaxBytes];
            await using var stream = await content.ReadAsStreamAsync(cancellationToken);
            var length = await stream.ReadAtLeastAsync(buffer, MaxBytes, throwOnEndOfStream: false, cancellationToken);
            return Encoding.UTF8.GetString(buffer, 0, length);
        }
        catch (Exception error) when (error is IOException or HttpRequestException or OperationCanceledException)
        {
            return ""; // The status alone still says that delivery failed.
        }
    }

    [GeneratedRegex(@"(?:<[^<>]*>|[\s\p{Cc}\p{Cf}])+")]
    private static partial Regex TagsAndSpace();
}
