namespace Holdfast.Cli.Vaults;

/// <summary>The names of the environment variables for a vault and its password. Holdfast's precede restic's.</summary>
internal sealed record VaultVariables(
    string Repository,
    string RepositoryFile,
    string ResticPassword,
    string ResticPasswordFile,
    string ResticPasswordCommand
)
{
    public static VaultVariables Main { get; } =
        new(
            "RESTIC_REPOSITORY",
            "RESTIC_REPOSITORY_FILE",
            "RESTIC_PASSWORD",
            "RESTIC_PASSWORD_FILE",
            "RESTIC_PASSWORD_COMMAND"
        )
        {
            Vault = "HOLDFAST_VAULT",
            Password = "HOLDFAST_PASSWORD",
            PasswordFile = "HOLDFAST_PASSWORD_FILE",
        };

    /// <summary>Gets those for the source of a copy.</summary>
    public static VaultVariables Source { get; } =
        new(
            "RESTIC_FROM_REPOSITORY",
            "RESTIC_FROM_REPOSITORY_FILE",
            "RESTIC_FROM_PASSWORD",
            "RESTIC_FROM_PASSWORD_FILE",
            "RESTIC_FROM_PASSWORD_COMMAND"
        );

    public string? Vault { get; private init; }

    public string? Password { get; private init; }

    public string? PasswordFile { get; private init; }
}
