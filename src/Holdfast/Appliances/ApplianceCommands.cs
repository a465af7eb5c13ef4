using Holdfast.Cli.CommandLine;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.Cli.Appliances;

/// <summary><c>holdfast appliance</c></summary>
internal static class ApplianceCommands
{
    public static VerbGroup Create() =>
        new(
            "appliance",
            "Set up a backup and recovery machine outside the cluster.",
            "holdfast appliance init office --address 10.0.0.50",
            "holdfast appliance status"
        )
        {
            ApplianceInitCommand.Create(),
            new Verb(
                "status",
                "Show this appliance's vaults, and what a recovery would lack.",
                "holdfast appliance status"
            ).Does(ShowStatusAsync),
        };

    private static async Task ShowStatusAsync(Invocation run, CancellationToken cancellationToken)
    {
        var appliance = await Appliance.RequireAsync(run.Agent, cancellationToken);
        run.Report.Result(
            await ApplianceStatus.ReadAsync(run, appliance, cancellationToken),
            ApplianceJson.Default.ApplianceStatus,
            status => ApplianceText.WriteStatus(run.Report, status)
        );
    }
}
