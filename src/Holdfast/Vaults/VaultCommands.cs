using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Consoles;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault …</c></summary>
internal static class VaultCommands
{
    public static VerbGroup Create() => new("vault", "Create and maintain vaults (backup repositories in restic's format).",
        "holdfast vault init --vault /srv/vault --password-file /etc/vault.password", "holdfast vault key list --vault /srv/vault")
    {
        VaultInitCommand.Create(),
        SealedVaultCommands.Create(),
        KnownVaultCommands.List(),
        KnownVaultCommands.Set(),
        KnownVaultCommands.Remove(),
        SealedVaultCommands.Sheet(),
        SealedVaultCommands.Rotate(),
        VaultKeyCommands.Create(),
        VaultProbeCommand.Create(),
        VaultCatCommand.Create(),
        CheckCommand.Create(),
        ForgetCommand.Create(),
        PruneCommand.Create(),
        EmptyTrashCommand.Create(),
        CopyCommand.Create(),
        SeedCommand.Create(),
        Policies.PolicyHistoryCommands.AcceptChange(),
        MissingPoints.AcceptLoss(),
        RepairCommands.Create(),
        UnlockCommand.Create(),
        PinCommands.List(),
        PinCommands.Remove(),
    };
}
