namespace Holdfast.Contracts.Nodes;

/// <summary>Where a vault on a server is, apart from who asks for it.</summary>
public static class VaultPlace
{
    /// <summary>The accepted forms, for help texts and errors.</summary>
    public const string Forms = "an absolute path, rest:URL, s3:URL, sftp:HOST:PATH or rclone:REMOTE:PATH";

    private const string Rest = "rest:";

    /// <summary>Whether a text is the place of a vault on a server.</summary>
    public static bool IsOnServer(string text) =>
        TakesLogin(text) || text.StartsWith(SftpAddress.Scheme, StringComparison.Ordinal) || text.StartsWith(RcloneAddress.Scheme, StringComparison.Ordinal);

    /// <summary>What a daily check reads by default where reading costs money: just under 100 MB.</summary>
    public const string MeteredSample = "95M";

    /// <summary>Whether reading the vault may cost money.</summary>
    public static bool IsMetered(string text) => text.Split(':')[0] is "s3" or "rclone";

    /// <summary>Whether the cluster can store credentials for it. ssh and rclone have their own configuration.</summary>
    public static bool TakesLogin(string text) => text.StartsWith(Rest, StringComparison.Ordinal) || text.StartsWith("s3:", StringComparison.Ordinal);

    /// <summary>Why the cluster must not store a location, or null. The sentence lacks its subject and never repeats the location.</summary>
    public static string? ProblemOf(string? text)
    {
        text ??= "";
        try
        {
            if (text.StartsWith(SftpAddress.Scheme, StringComparison.Ordinal)) SftpAddress.Parse(text);
            if (text.StartsWith(RcloneAddress.Scheme, StringComparison.Ordinal) && !RcloneAddress.Parse(text).IsConfiguredRemote)
                return "must name a remote from rclone's configuration, as in rclone:remote:path. A connection string can run programs and expose secrets.";
        }
        catch (FormatException error)
        {
            return error.Message;
        }

        return text.StartsWith('/') || IsOnServer(text) ? null : $"must be {Forms}.";
    }

    /// <summary>Takes the login out of a place, as restic has it there: <c>rest:https://user:password@host/</c>. What is shown and recorded then has none.</summary>
    public static (string Place, VaultLogin? Login) Split(string text)
    {
        if (!text.StartsWith(Rest, StringComparison.Ordinal) || text.IndexOf("://", StringComparison.Ordinal) is not (> 0 and var scheme)) return (text, null);
        var host = scheme + 3;
        var end = text.IndexOf('/', host) is > 0 and var slash ? slash : text.Length;
        if (text[host..end].LastIndexOf('@') is not (> 0 and var at)) return (text, null);
        var who = text[host..(host + at)];
        if (who.IndexOf(':', StringComparison.Ordinal) is not (> 0 and var colon)) return (text, null); // A user alone is no secret.
        return (text[..host] + text[(host + at + 1)..], new(Uri.UnescapeDataString(who[..colon]), Uri.UnescapeDataString(who[(colon + 1)..])));
    }

    /// <summary>The places among the arguments of a command, as they are written there.</summary>
    public static IEnumerable<string> AmongArguments(IEnumerable<string> arguments) =>
        arguments.Select(argument => argument.StartsWith("--", StringComparison.Ordinal) && argument.IndexOf('=', StringComparison.Ordinal) is > 0 and var equals ? argument[(equals + 1)..] : argument).Where(IsOnServer).Distinct();

    /// <summary>Of two names for one vault, a directory counts, because it tells where the data is.</summary>
    public static bool IsSecondName(string location, string other) =>
        IsOnServer(location) == IsOnServer(other) ? string.CompareOrdinal(location, other) > 0 : IsOnServer(location);
}
