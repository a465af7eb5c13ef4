using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Settings;

namespace Holdfast.Cli.Consoles;

/// <summary>Vaults by the names that policies and the console have for them: kept by the management service, and asked for through this node's agent.</summary>
internal static class KnownVaultCommands
{
    public static Verb List() => new Verb("list", "List the vaults registered for policies and the console.", "holdfast vault list")
        .Does((run, cancellationToken) => run.ShowAsync(VaultApi.List, vaults =>
        {
            if (vaults.Count == 0)
            {
                run.Report.Line("No vaults are registered. Create one: holdfast vault create office location=/srv/vault");
                return;
            }

            var table = new TextTable("VAULT", "LOCATION", "PASSWORD FILE", "SNAPSHOTS", "LISTED", "STATUS", "ERROR");
            foreach (var vault in vaults) table.Row(vault.Name, vault.Location, vault.PasswordFile, vault.Snapshots?.ToString(CultureInfo.InvariantCulture) ?? Phrases.Nothing, vault.Listed is { } at ? Phrases.Instant(at) : Phrases.Nothing, Phrases.Word(vault.Status), Phrases.OrNothing(vault.StatusReason ?? vault.Trouble));
            table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
            foreach (var vault in vaults.Where(vault => vault.SheetUnsaved)) run.Report.Warn($"{StoredVaults.Warning(vault.Name)} {StoredVaults.Hint(vault.Name)}");
        }, cancellationToken));

    public static Verb Set()
    {
        var name = Name();
        var changes = Settings();
        return new Verb("set", "Register a vault under a name, or update its registration atomically. Does not modify the vault; create one with 'holdfast vault create'.",
            "holdfast vault set office location=/srv/vault passwordFile=/etc/vault.password", "holdfast vault set offsite location=rest:https://vault.example.org:8000/office passwordFile=/etc/vault.password user=office password=-", "holdfast vault set office node=b") { name, changes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var (password, vaultPassword) = await PasswordsAsync(run, run.Get(name), run.Get(changes), cancellationToken);
                var present = (await run.Agent.CallAsync(VaultApi.List, cancellationToken)).FirstOrDefault(vault => vault.Name == run.Get(name));
                var wanted = KnownVaultEdit.Changed(present, run.Get(changes), password, vaultPassword);
                if (run.IsDryRun) DryRun.Show(run, SettingChanges.Between($"vault {run.Get(name)}", present is null ? null : KnownVaultEdit.Changed(present, [], null), wanted));
                else run.Report.Done(await run.Agent.CallAsync(VaultApi.Put.At(run.Get(name)), wanted, cancellationToken));
            });
    }

    public static Verb Remove()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb("remove", "Unregister a vault and delete its stored server credentials and sealed password. The vault's data is kept.", "holdfast vault remove office") { name, yes }
            .Destructive((run, stop) => VaultPreviews.RemoveAsync(run.Agent, run.Get(name), stop))
            .Does(async (run, cancellationToken) =>
            {
                Confirmation.Ask(run, yes, $"Unregister vault {run.Get(name)}? Its data is kept.");
                run.Report.Done(await run.Agent.CallAsync(VaultApi.Delete.At(run.Get(name)), cancellationToken));
            });
    }

    public static Argument<string> Name() => new("VAULT") { Description = "The vault's name." };

    public static Argument<string[]> Settings() => new("NAME=VALUE")
    {
        Description = "location: an absolute path, rest:URL, s3:URL, sftp:HOST:PATH or rclone:REMOTE:PATH. passwordFile: the vault's password file, at the same path on every node. "
            + $"vaultPassword={KnownVaultEdit.Asked}: the vault's password, to be sealed in the cluster instead. node: the node to access it from, if not all nodes can. "
            + $"user, password={KnownVaultEdit.Asked}, region: credentials for its server. Passwords are prompted for or read from standard input, the server's first. '{SettingsEdit.Nothing}' clears a value.",
        Arity = ArgumentArity.OneOrMore,
    };

    /// <summary>Asks for the passwords that the settings announce.</summary>
    public static async Task<(string? Server, string? Vault)> PasswordsAsync(Invocation run, string vault, string[] settings, CancellationToken cancellationToken) => (
        settings.Contains($"password={KnownVaultEdit.Asked}") ? await PasswordAsync(run, "password", $"the server of vault {vault}", cancellationToken) : null,
        settings.Contains($"vaultPassword={KnownVaultEdit.Asked}") ? await PasswordAsync(run, "vaultPassword", $"vault {vault}", cancellationToken) : null);

    private static async Task<string> PasswordAsync(Invocation run, string setting, string subject, CancellationToken cancellationToken) =>
        (run.Surroundings.CanAskSecret ? await SecretPrompt.AskTextAsync(run, $"Password for {subject}: ", cancellationToken) : await run.Surroundings.In.ReadLineAsync(cancellationToken)) is { Length: > 0 } password ? password
            : throw new UsageException("setting", $"No password was given for {setting}=-.", "Enter it at the prompt, or pass it as one line on standard input.");
}
