using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Cli.Consoles;

/// <summary>Vaults by the names that policies and the console have for them: kept by the management service, and asked for through this node's agent.</summary>
internal static class KnownVaultCommands
{
    public static Verb List() => new Verb("list", "List the vaults registered for policies and the console.", "holdfast vault list")
        .Does((run, cancellationToken) => run.ShowAsync(VaultApi.List, vaults =>
        {
            if (vaults.Count == 0)
            {
                run.Report.Line("No vaults are registered. Register one: holdfast vault set office location=/srv/vault passwordFile=/etc/vault.password");
                return;
            }

            var table = new TextTable("VAULT", "LOCATION", "PASSWORD FILE", "SNAPSHOTS", "LISTED", "ERROR");
            foreach (var vault in vaults) table.Row(vault.Name, vault.Location, vault.PasswordFile, vault.Snapshots?.ToString(CultureInfo.InvariantCulture) ?? Phrases.Nothing, vault.Listed is { } at ? Phrases.Instant(at) : Phrases.Nothing, Phrases.OrNothing(vault.Trouble));
            table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
        }, cancellationToken));

    public static Verb Set()
    {
        var name = Name();
        var changes = new Argument<string[]>("NAME=VALUE")
        {
            Description = "location: an absolute directory path, rest:URL or s3:URL. passwordFile: the vault's password file, at the same path on every node. node: the node to access it from, if not all nodes can. "
                + $"user, password={KnownVaultEdit.Asked}, region: credentials for its server; the password is prompted for or read from standard input. '{SettingsEdit.Nothing}' clears a value.",
            Arity = ArgumentArity.OneOrMore,
        };
        return new Verb("set", "Register a vault under a name, or update its registration atomically. Does not modify the vault; create one with 'holdfast vault init'.",
            "holdfast vault set office location=/srv/vault passwordFile=/etc/vault.password", "holdfast vault set offsite location=rest:https://vault.example.org:8000/office passwordFile=/etc/vault.password user=office password=-", "holdfast vault set office node=b") { name, changes }
            .Does(async (run, cancellationToken) =>
            {
                var password = run.Get(changes).Contains($"password={KnownVaultEdit.Asked}") ? await PasswordAsync(run, run.Get(name), cancellationToken) : null;
                var present = (await run.Agent.CallAsync(VaultApi.List, cancellationToken)).FirstOrDefault(vault => vault.Name == run.Get(name));
                run.Report.Done(await run.Agent.CallAsync(VaultApi.Put.At(run.Get(name)), KnownVaultEdit.Changed(present, run.Get(changes), password), cancellationToken));
            });
    }

    public static Verb Remove()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb("remove", "Unregister a vault and delete its stored server credentials. The vault's data is kept.", "holdfast vault remove office") { name, yes }
            .Does(async (run, cancellationToken) =>
            {
                Confirmation.Ask(run, yes, $"Unregister vault {run.Get(name)}? Its data is kept.");
                run.Report.Done(await run.Agent.CallAsync(VaultApi.Delete.At(run.Get(name)), cancellationToken));
            });
    }

    private static Argument<string> Name() => new("VAULT") { Description = "The vault's name." };

    private static async Task<string> PasswordAsync(Invocation run, string vault, CancellationToken cancellationToken) =>
        (run.Surroundings.CanAskSecret ? await SecretPrompt.AskTextAsync(run, $"Password for the server of vault {vault}: ", cancellationToken) : await run.Surroundings.In.ReadLineAsync(cancellationToken)) is { Length: > 0 } password ? password
            : throw new UsageException("setting", "No password was given for password=-.", "Enter it at the prompt, or pass it as one line on standard input.");
}
