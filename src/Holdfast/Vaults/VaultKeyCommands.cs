using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Vaults;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault key …</c></summary>
internal static class VaultKeyCommands
{
    public static VerbGroup Create() => new("key", "List and change the passwords that open a vault.", "holdfast vault key list --vault /srv/vault", "holdfast vault key passwd --vault /srv/vault")
    {
        List(),
        Add(),
        Remove(),
        Passwd(),
    };

    private static Verb List()
    {
        var access = new VaultAccess();
        return access.AddTo(new Verb("list", "List the keys, one per password. An asterisk marks the key in use.", "holdfast vault key list --vault /srv/vault"))
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await access.OpenAsync(run, cancellationToken);
                run.Report.Result(await VaultListings.KeysAsync(vault.Repository, cancellationToken), VaultsJson.Default.VaultKeyLineArray, lines =>
                {
                    var table = new TextTable("", "ID", "USER", "HOST", "CREATED");
                    foreach (var line in lines) table.Row(line.Current ? "*" : " ", line.Id[..10], line.User, line.Host, line.Created is { } made ? Phrases.Instant(made) : Phrases.Nothing);
                    table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
                });
            });
    }

    private static Verb Add()
    {
        var (access, file) = (new VaultAccess(), NewPasswordFile());
        return access.AddTo(new Verb("add", "Add a key with another password.", "holdfast vault key add --vault /srv/vault --new-password-file /etc/second.password") { file })
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await access.OpenAsync(run, cancellationToken);
                using var password = await access.NewPasswordAsync(run, run.Get(file), cancellationToken);
                Show(run, "added", await vault.Repository.Keys.AddAsync(password, parameters: null, cancellationToken), id => $"Added key {id}.");
            });
    }

    private static Verb Remove()
    {
        var access = new VaultAccess();
        var key = new Argument<string>("KEY") { Description = "Key ID or a unique prefix." };
        return access.AddTo(new Verb("remove", "Remove a key and revoke its password. The key in use cannot be removed.", "holdfast vault key remove 5c657874 --vault /srv/vault") { key })
            .Destructive((run, stop) => PreviewRemovalAsync(run, access, run.Get(key), stop))
            .Does(async (run, cancellationToken) =>
            {
                if ((await access.SelectAsync(run, cancellationToken)).SealedAs is { } name)
                {
                    // The management service knows whether the recovery sheet or a job still needs the key.
                    run.Report.Done(await run.Agent.CallAsync(VaultApi.RemoveKey.At(name, RequireKeyId(run.Get(key))), cancellationToken));
                    return;
                }

                await using var vault = await access.OpenAsync(run, cancellationToken);
                Show(run, "removed", await vault.Repository.Keys.RemoveAsync(run.Get(key), cancellationToken), id => $"Removed key {id}. Its password no longer opens the vault.");
            });
    }

    private static async Task<string[]> PreviewRemovalAsync(Invocation run, VaultAccess access, string key, CancellationToken cancellationToken)
    {
        if ((await access.SelectAsync(run, cancellationToken)).SealedAs is { } name) await VaultPreviews.RequireSavedSheetAsync(run.Agent, name, cancellationToken);
        await using var vault = await access.OpenAsync(run, cancellationToken);
        var id = await vault.Repository.Keys.FindRemovableAsync(key, cancellationToken);
        return [$"Would remove key {id[..10]}. Its password would no longer open the vault."];
    }

    private static Verb Passwd()
    {
        var (access, file) = (new VaultAccess(), NewPasswordFile());
        return access.AddTo(new Verb("passwd", "Change the current password.", "holdfast vault key passwd --vault /srv/vault --new-password-file /etc/new.password") { file })
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                RefuseSealed(await access.SelectAsync(run, cancellationToken));
                await using var vault = await access.OpenAsync(run, cancellationToken);
                if (run.IsDryRun)
                {
                    DryRun.Show(run, $"Would replace key {vault.Repository.Keys.Current[..10]}. Its password would no longer open the vault.");
                    return;
                }

                using var password = await access.NewPasswordAsync(run, run.Get(file), cancellationToken);
                Show(run, "replaced", await vault.Repository.Keys.ChangePasswordAsync(password, parameters: null, cancellationToken), id => $"Changed the password. The new key is {id}.");
            });
    }

    private static string RequireKeyId(string text) => text.Length > 0 && text.All(char.IsAsciiHexDigit)
        ? text
        : throw new UsageException("invalid", $"'{text}' is not a key ID.", "See 'holdfast key list'.");

    private static void RefuseSealed(SelectedVault vault)
    {
        if (vault.SealedAs is not { } name) return;
        throw new HoldfastException(ErrorKind.Conflict, "vault.password-sealed", $"The cluster holds the password of vault {name}. Changing it here would lock the cluster out and void the recovery sheet.",
            $"Change the password with 'holdfast vault rotate {name}'.");
    }

    private static Option<string?> NewPasswordFile() => new("--new-password-file") { Description = "File with the new password. Default: prompt.", HelpName = "FILE" };

    private static void Show(Invocation run, string change, string id, Func<string, string> sentence) =>
        run.Report.Result(new VaultKeyChange(change, id), VaultsJson.Default.VaultKeyChange, done => run.Report.Info(sentence(done.Id[..10])));
}
