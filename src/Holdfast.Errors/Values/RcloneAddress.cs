namespace Holdfast;

/// <summary>An <c>rclone:</c> vault location.</summary>
/// <param name="Remote">The argument for rclone, usually <c>remote:path</c>.</param>
public sealed record RcloneAddress(string Remote)
{
    public const string Scheme = "rclone:";

    /// <summary>
    /// Gets whether it only names a remote of rclone's configuration. A connection string such as
    /// <c>:sftp,ssh=COMMAND:</c> can run programs and hold secrets.
    /// </summary>
    public bool IsConfiguredRemote =>
        Remote.Split(':', 2) is [{ Length: > 0 } name, _]
        && name.All(letter => char.IsLetterOrDigit(letter) || "_-.+@ ".Contains(letter));

    /// <exception cref="FormatException">The message continues "The location …" and repeats none of it.</exception>
    public static RcloneAddress Parse(string location) =>
        location[Scheme.Length..] switch
        {
            "" => throw new FormatException("has no remote. Write rclone:remote:path."),
            ['-', ..] => throw new FormatException("has a remote that starts with a dash."),
            var remote when remote.Any(char.IsControl) => throw new FormatException("has a control character."),
            var remote => new(remote),
        };

    /// <summary>Returns the location without the parameters of a connection string.</summary>
    public override string ToString()
    {
        var start = Remote.IndexOfAny([',', ':', '/'], 1);
        if (start < 0 || Remote[start] != ',' || Remote[0] == '/')
            return Scheme + Remote;

        // The parameters end at the first colon outside quotes.
        char? quote = null;
        var end = start;
        for (; end < Remote.Length && (quote is not null || Remote[end] != ':'); end++)
        {
            if (Remote[end] == quote)
                quote = null;
            else if (Remote[end] is '"' or '\'')
                quote ??= Remote[end];
        }

        return $"{Scheme}{Remote[..start]},…{Remote[end..]}";
    }
}
