using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Holdfast.Linux.Iscsi;

/// <summary>One logical unit of an iSCSI target, written as <c>iscsi://HOST[:PORT]/TARGET/LUN</c>.</summary>
/// <param name="Host">A host name or an IP address, without brackets.</param>
public sealed partial record IscsiLun(string Host, int Port, string Target, int Lun)
{
    public const int DefaultPort = 3260;
    public const string Form = "iscsi://HOST[:PORT]/TARGET/LUN";

    private const int LastLun = 255;

    public string Portal => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Whether the text is meant as a LUN, valid or not.</summary>
    public static bool IsUrl(string text) => text.StartsWith("iscsi:", StringComparison.Ordinal);

    /// <summary>Returns null for anything but a valid URL.</summary>
    public static IscsiLun? Parse(string text)
    {
        if (Url().Match(text) is not { Success: true } match)
            return null;
        var (host, lun) = (match.Groups["host"].Value, Number("lun"));
        var port = match.Groups["port"].Success ? Number("port") : DefaultPort;
        var isHostValid = !host.Contains(':', StringComparison.Ordinal) || IPAddress.TryParse(host, out _);
        return isHostValid && port is > 0 and <= IPEndPoint.MaxPort && lun <= LastLun
            ? new(host, port, match.Groups["target"].Value, lun)
            : null;

        int Number(string group) => int.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
    }

    public override string ToString() => $"iscsi://{Portal}/{Target}/{Lun}";

    // The host and the target become parts of a path in open-iscsi's database.
    [GeneratedRegex(
        @"^iscsi://(?:(?<host>[a-zA-Z0-9][a-zA-Z0-9.-]{0,252})|\[(?<host>[0-9a-fA-F.]*:[0-9a-fA-F:.]+)\])"
            + @"(?::(?<port>[0-9]{1,5}))?/(?<target>(?:iqn|eui|naa)\.[a-zA-Z0-9.:_-]{1,219})/(?<lun>[0-9]{1,3})\z"
    )]
    private static partial Regex Url();
}
