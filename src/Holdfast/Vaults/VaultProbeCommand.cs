using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault probe</c></summary>
internal static class VaultProbeCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var verb = new Verb(
            "probe",
            "Test that a vault is reachable by looking for its config file. Needs no password and reads no data.",
            "holdfast vault probe --vault /srv/vault"
        );
        return access
            .AddTo(verb)
            .Does(
                async (run, cancellationToken) =>
                {
                    var selected = await access.SelectAsync(run, cancellationToken);
                    await using var backend = access.Connection.Open(run, selected, asItIs: true);
                    if (await backend.LengthAsync(VaultFile.Config, cancellationToken) is null)
                        throw VaultErrors.NotOne(backend);
                    run.Report.Done(new Done($"The vault {backend.Location} is reachable."));
                }
            );
    }
}
