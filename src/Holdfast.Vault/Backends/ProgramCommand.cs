using System.Globalization;

namespace Holdfast.Vault.Backends;

/// <summary>The command line of the program that connects to a vault.</summary>
/// <param name="CanPrompt">Whether it keeps the terminal.</param>
internal sealed record ProgramCommand(IReadOnlyList<string> Words, bool CanPrompt)
{
    // Settings for interactive logins that would corrupt the stream or expose this machine. sftp(1) resets them too.
    private static readonly string[] SshDefaults =
    [
        "-oRequestTTY=no",
        "-oRemoteCommand=none",
        "-oPermitLocalCommand=no",
        "-oClearAllForwardings=yes",
        "-oForwardAgent=no",
        "-oForwardX11=no",
    ];

    public string Name => Path.GetFileName(Words[0]);

    public static ProgramCommand For(SftpAddress address, ProgramOptions options)
    {
        if (options.SftpCommand is { } command)
            return new(command, options.IsInteractive);

        // ssh uses the first value of an option, so the user's come before the defaults.
        List<string> words = ["ssh"];
        if (address.Port is { } port)
            words.AddRange("-p", port.ToString(CultureInfo.InvariantCulture));
        if (address.User is { } user)
            words.AddRange("-l", user);
        words.AddRange(options.SftpArguments);
        if (!options.IsInteractive)
            words.Add("-oBatchMode=yes");
        return new([.. words, .. SshDefaults, "-s", "--", address.Host, "sftp"], options.IsInteractive);
    }

    public static ProgramCommand For(RcloneAddress address, ProgramOptions options)
    {
        // ssh hands its arguments to a shell. rclone itself gets no terminal, because it would exit on Ctrl-C.
        var overSsh = options.RcloneProgram.Any(word => Path.GetFileName(word) == "ssh");
        return new(
            [.. options.RcloneProgram, .. options.RcloneArguments, overSsh ? Quote(address.Remote) : address.Remote],
            overSsh && options.IsInteractive
        );
    }

    private static string Quote(string word) =>
        word.All(letter => char.IsAsciiLetterOrDigit(letter) || "_-.+@:/".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
