using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault init</c></summary>
internal static class VaultInitCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var other = new OtherVault("--copy-chunker-params-from", "Use this vault's chunker parameters, so that copies from it deduplicate.");
        var copyParameters = new Option<bool>("--copy-chunker-params") { Description = "Use the chunker parameters of the vault in --from-repo or $RESTIC_FROM_REPOSITORY." };
        var version = new Option<string?>("--repository-version")
        {
            Description = "Repository format version: 2 (the default; also stable or latest), or 1 (no compression) for restic before 0.14.",
            HelpName = "1|2",
        };
        version.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && token.Value is not ("1" or "2" or "stable" or "latest")) result.AddError($"--repository-version '{token.Value}' must be 1 or 2");
        });
        return other.AddTo(access.AddTo(new Verb("init", "Create a vault. Store the password safely: the data cannot be recovered without it.",
            "holdfast vault init --vault /srv/vault --password-file /etc/vault.password", "holdfast vault init --vault rest:https://backup.example:8000/office/") { version, copyParameters }))
            .Does(async (run, cancellationToken) =>
            {
                var polynomial = run.Get(copyParameters) || other.Selector.IsTyped(run) ? await PolynomialOfAsync(run, other, access, cancellationToken) : (ulong?)null;
                var selected = access.Location(run) with { Password = access.Selector.FindPassword(run) };
                await RegisteredVaults.WarnIfHiddenAsync(run, selected.Location, cancellationToken);
                access.LogSelection(run, selected);
                await using var backend = access.Connection.Open(run, selected);
                using var password = await access.FirstPasswordAsync(run, selected, cancellationToken);
                var created = await VaultChanges.CreateAsync(backend, selected.Location, password, run.Get(version) == "1" ? 1 : VaultConfig.NewestVersion, polynomial, cancellationToken);
                if (created.Warning is { } warning) run.Report.Warn(warning);
                run.Report.Result(created, VaultsJson.Default.CreatedVault, made =>
                    run.Report.Info($"Created vault {made.Id[..10]} at {made.Location}. Store the password safely: the data cannot be recovered without it."));
            });
    }

    private static async Task<ulong> PolynomialOfAsync(Invocation run, OtherVault other, VaultAccess access, CancellationToken cancellationToken)
    {
        await using var vault = await other.OpenAsync(run, access, cancellationToken);
        return vault.Repository.Config.ChunkerPolynomial;
    }
}
