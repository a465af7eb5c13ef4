using Holdfast.Cli.CommandLine;
using Holdfast.Workers.Vaults;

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
                    run.Report.Done(await VaultListings.ProbeAsync(backend, cancellationToken));
                }
            );
    }
}
