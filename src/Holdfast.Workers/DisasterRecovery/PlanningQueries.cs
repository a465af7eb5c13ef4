using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.DisasterRecovery;

/// <summary>Handles the <see cref="PlanningHelpers"/>.</summary>
internal static class PlanningQueries
{
    private static JournalStore Journals => JournalStore.In(null, Environment.GetEnvironmentVariable);

    public static HelperHandler[] Handlers() =>
        [
            PlanningHelpers.ListScenarios.HandledBy(
                async (request, context, stop) =>
                {
                    using var agent = new NodeApiClient(new(request.RunDirectory), context.Time);
                    return await ListScenariosAsync(agent, stop);
                }
            ),
            PlanningHelpers.ListUnfinished.HandledBy((_, _, _) => Task.FromResult(ListUnfinished(Journals))),
            PlanningHelpers.PlanRecovery.HandledBy(PlanAsync),
        ];

    public static async Task<IReadOnlyList<ScenarioInfo>> ListScenariosAsync(
        IClusterClient agent,
        CancellationToken stop
    )
    {
        var obstacle = await Appliance.FindAsync(agent, stop) is null
            ? "Available only in the console of a recovery appliance."
            : null;
        return
        [
            .. DisasterScenarios.All.Select(one =>
                one.Info.NeedsAppliance ? one.Info with { Unavailable = obstacle } : one.Info
            ),
        ];
    }

    public static IReadOnlyList<UnfinishedRecovery> ListUnfinished(JournalStore journals)
    {
        if (journals.ReadCurrent() is not { } journal)
            return [];
        var (isRunning, vault) = (journals.IsRunning(), journal.VaultName ?? journal.Vault);
        var error = isRunning ? null : journal.Error;
        return [new(journal.Id, journal.Started, isRunning, error, vault, journal.Options, journal.PlanToResume())];
    }

    private static async Task<RecoveryPlan> PlanAsync(PlanRequest request, HelperContext helper, CancellationToken stop)
    {
        using var agent = new NodeApiClient(new(request.RunDirectory), helper.Time);
        await using var vault = await new HelperVaults(helper).OpenAsync(request.Vault, stop);
        using var context = new DisasterRecoveryContext
        {
            Vault = await vault.LockedAsync(stop),
            VaultLocation = DisasterRecoveryContext.Normalize(request.Vault.Location),
            PasswordFile = request.Vault.PasswordFile,
            LocalAgent = agent,
            ClusterChoice = request.Recovery.Cluster,
            Time = helper.Time,
            Say = _ => { },
            Warn = helper.Warn,
        };
        return await new DisasterRecoveryRunner(context, Journals).PlanAsync(
            DisasterScenarios.Require(request.Recovery.Scenario),
            request.Recovery.Options ?? new Dictionary<string, string>(),
            stop
        );
    }
}
