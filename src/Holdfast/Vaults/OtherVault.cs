using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Crypto;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The options that name a second vault: where a copy comes from.</summary>
internal sealed class OtherVault(string name = "--from-vault", string help = "The source vault. Default: $RESTIC_FROM_REPOSITORY.")
{
    public VaultSelector Selector { get; } = new(VaultVariables.Source)
    {
        Vault = new(name, "--from-repo") { Description = help, HelpName = "URL" },
        RepositoryFile = Arguments.Text("--from-repository-file", "A file that contains the source vault's location.", "FILE"),
        PasswordFile = Arguments.Text("--from-password-file", "Password file of the source vault. Default: restic's RESTIC_FROM_PASSWORD variables, then a prompt.", "FILE"),
        PasswordCommand = Arguments.Text("--from-password-command", "A command that prints the source vault's password.", "COMMAND"),
    };

    public Verb AddTo(Verb command)
    {
        Selector.AddTo(command);
        return command;
    }

    /// <summary>Opens it, reached as the command's own vault is.</summary>
    public async Task<OpenedVault> OpenAsync(Invocation run, VaultAccess access, CancellationToken cancellationToken)
    {
        var written = Selector.FindLocation(run)
            ?? throw new UsageException("option-missing", $"'{UsageErrors.PathOf(run.Parsed)}' needs {name} URL.", "Name the source vault with it, or set RESTIC_FROM_REPOSITORY.");
        var vault = await RegisteredVaults.ResolveAsync(run, Selector, written, cancellationToken);
        access.LogSelection(run, vault);
        return await access.Connection.OpenAsync(run, vault, () => PasswordAsync(run, vault, cancellationToken), new() { Locking = access.Locking(run) }, cancellationToken);
    }

    private static async Task<VaultPassword> PasswordAsync(Invocation run, SelectedVault vault, CancellationToken cancellationToken) =>
        vault.Password is { } source ? await source.ReadAsync(cancellationToken)
            : await SecretPrompt.AskAsync(run, "Password of the source vault: ", cancellationToken)
                ?? throw new UsageException("password-missing", "The password of the source vault is missing.", "Use --from-password-file.");
}
