using Holdfast.Cli.CommandLine;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover runbook</c></summary>
internal static class RunbookCommand
{
    public static Verb Create()
    {
        var shared = new RecoverOptions(takesKey: false);
        var asOf = Arguments.Text($"--{AsOfOption.Name}", AsOfOption.Definition.Description, "TIME");
        var verb = new Verb(
            "runbook",
            "Print a cluster's recovery procedure as Markdown, for offline use. It needs only the vault.",
            "holdfast recover runbook --vault /srv/vault"
        )
        {
            asOf,
        };
        return shared
            .AddTo(verb)
            .Does((run, stop) => shared.UseAsync(run, context => PrintAsync(run, context, run.Get(asOf), stop), stop));
    }

    private static async Task PrintAsync(
        Invocation run,
        DisasterRecoveryContext context,
        string? asOf,
        CancellationToken cancellationToken
    )
    {
        context.AsOf = AsOfOption.Parse(asOf, context.Time);
        var (_, manifest) = await context.RequireManifestAsOfAsync(cancellationToken);
        foreach (var warning in context.Manifests.Warnings)
            context.Warn(warning);
        var appliance = await FindApplianceAsync(context, cancellationToken);
        var runbook = Runbook.Of(
            manifest,
            await context.SnapshotsAsync(cancellationToken),
            RunbookVault.Of(manifest.Layout, context.VaultLocation, context.VaultName, appliance),
            DisasterScenarios.All,
            context.SelectorFor(manifest.Layout)
        );
        run.Report.Result(runbook, DisasterDocumentJson.Default.Runbook, _ => run.Report.Line(runbook.Markdown));
    }

    private static async Task<Appliance?> FindApplianceAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        try
        {
            return context.LocalAgent is { } agent ? await Appliance.FindAsync(agent, stop) : null;
        }
        catch (HoldfastException error)
        {
            context.Warn($"The runbook assumes that this machine is not an appliance. {error.Message}");
            return null;
        }
    }
}
