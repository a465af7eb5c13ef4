using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault init</c></summary>
internal static class VaultInitCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var other = new OtherVault("--copy-chunker-params-from", "Use this vault's chunker parameters, so that copies from it deduplicate.", required: false);
        var version = new Option<int>("--repository-version")
        {
            Description = "Repository format version: 2, or 1 (no compression) for restic before 0.14.",
            HelpName = "1|2",
            DefaultValueFactory = _ => VaultConfig.NewestVersion,
        };
        version.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && token.Value is not ("1" or "2")) result.AddError($"--repository-version '{token.Value}' must be 1 or 2");
        });
        return other.AddTo(access.AddTo(new Verb("init", "Create a vault. Store the password safely: the data cannot be recovered without it.",
            "holdfast vault init --vault /srv/vault --password-file /etc/vault.password", "holdfast vault init --vault rest:https://backup.example:8000/office/") { version }))
            .Does(async (run, cancellationToken) =>
            {
                var polynomial = run.Has(other.Vault) ? await PolynomialOfAsync(run, other, access.Connection, cancellationToken) : (ulong?)null;
                await using var backend = access.OpenBackend(run);
                using var password = await access.FirstPasswordAsync(run, cancellationToken);
                await using var vault = await VaultRepository.InitAsync(backend, password, new() { Version = run.Get(version), ChunkerPolynomial = polynomial }, cancellationToken);
                run.Report.Result(new VaultInfo(vault.Config.Id, backend.Location, vault.Config.Version), VaultsJson.Default.VaultInfo, made =>
                    run.Report.Line($"Created vault {made.Id[..10]} at {made.Location}. Store the password safely: the data cannot be recovered without it."));
            });
    }

    private static async Task<ulong> PolynomialOfAsync(Invocation run, OtherVault other, ConnectionOptions connection, CancellationToken cancellationToken)
    {
        await using var vault = await other.OpenAsync(run, connection, cancellationToken);
        return vault.Repository.Config.ChunkerPolynomial;
    }
}
