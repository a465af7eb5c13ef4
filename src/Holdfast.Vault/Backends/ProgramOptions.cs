namespace Holdfast.Vault.Backends;

/// <summary>How to run ssh and rclone. The settings correspond to restic's extended options.</summary>
public sealed record ProgramOptions
{
    /// <summary>Gets the command that replaces ssh. It speaks SFTP on its standard input and output.</summary>
    public IReadOnlyList<string>? SftpCommand { get; init; }

    /// <summary>Gets additional arguments for ssh.</summary>
    public IReadOnlyList<string> SftpArguments { get; init; } = [];

    /// <summary>Gets the limit on concurrent SFTP operations and open handles, or null for the default.</summary>
    public int? SftpConnections { get; init; }

    public IReadOnlyList<string> RcloneProgram { get; init; } = ["rclone"];

    public IReadOnlyList<string> RcloneArguments { get; init; } = ["serve", "restic", "--stdio", "--b2-hard-delete"];

    /// <summary>Gets the limit on concurrent rclone operations, or null for the default.</summary>
    public int? RcloneConnections { get; init; }

    /// <summary>Gets how long rclone may take to start, or null for the default.</summary>
    public TimeSpan? RcloneTimeout { get; init; }

    /// <summary>Gets whether ssh may prompt on the terminal.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>Gets a callback for the lines that an interactive ssh prints while it logs in.</summary>
    public Action<string>? OnLoginMessage { get; init; }
}
