using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary><c>holdfast recover nodes</c>: lost nodes run on the appliance, with the cluster's real storage.</summary>
internal sealed class NodesScenario : IDisasterScenario
{
    public ScenarioInfo Info { get; } =
        new(
            NodesPlanner.Scenario,
            "Too many nodes are lost, and the storage is intact",
            "Restore quorum, and run the lost nodes as virtual machines on this appliance, with their addresses.",
            GuestOptions.All
        )
        {
            NeedsAppliance = true,
        };

    public IReadOnlyList<string> Examples { get; } =
    [
        "holdfast recover nodes --vault office --dry-run",
        "holdfast recover nodes --vault office --nodes b,c --memory 16G --bridges eno1=br0,eno2=br1",
    ];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        var chosen = GuestOptions.Read(options);
        var manifest = (await context.RequireManifestAsync(cancellationToken)).Open(context.RecoveryKeys);
        return NodesPlanner.Plan(
            await GuestSurvey.ReadAsync(context, manifest, chosen, isDrill: false, cancellationToken)
        );
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan)
    {
        var steps = new GuestSteps(plan);
        ScenarioStep[] quorum = plan.Parameters.TryGetValue(NodesPlanner.SurvivorParameter, out var survivor)
            ?
            [
                new("quorum", $"Restore quorum on {survivor}", (context, stop) =>
                    RestoreQuorumAsync(context, steps, survivor, stop)
                ),
            ]
            : [];
        return [.. quorum, .. steps.Replace(), RoleCheck.StepOf(plan)];
    }

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) => new GuestSteps(plan).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        [
            .. MachineBackups.RunbookWarning(manifest.Layout, snapshots),
            "The appliance needs a bridge in each of the nodes' networks, including the storage network.",
            vault.ApplianceSetup,
            "",
            "1. Power off the lost nodes.",
            $"2. On the appliance, review the plan: `holdfast recover nodes {vault.OnAppliance} --dry-run`",
            "3. Run it without `--dry-run`. If it is interrupted, run it again.",
            "4. Check the roles with `holdfast cluster status` on a node.",
        ];

    private static async Task RestoreQuorumAsync(
        DisasterRecoveryContext context,
        GuestSteps steps,
        string survivor,
        CancellationToken stop
    )
    {
        await GuestHost.RequireAbsentAsync(context, steps.Guests, machines: null, stop);
        var manifest = await steps.ReadManifestAsync(context, stop);
        var layout = manifest.Layout with { Nodes = [.. manifest.Layout.Nodes.Where(node => node.Name == survivor)] };
        using var node = new RemoteClusterClient(manifest with { Layout = layout }, context.Time);
        node.SetAnswerLimit(NodeApiClient.QuorumRecoveryLimit);
        try
        {
            await node.CallAsync(DisasterRecoveryApi.RestoreQuorum, new(), stop);
        }
        catch (HoldfastException error) when (error.Code == "recover.not-needed")
        {
            context.Say("  The cluster has quorum.");
        }
        catch (HoldfastException error) when (error.Code == "recover.newer-copy")
        {
            const string Hint = "Cancel this recovery, run 'holdfast cluster recover' on that node, and start again.";
            throw new HoldfastException(error.Kind, error.Code, error.Message, Hint, error);
        }
        catch (HoldfastException error) when (error.Kind is ErrorKind.Unavailable or ErrorKind.Forbidden)
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                error.Message,
                $"If {survivor} has restarted since the loss, it cannot authenticate this machine: run 'holdfast cluster recover' there.",
                error
            );
        }
    }
}
