using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Api;
using Holdfast.Management.Jobs;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.DisasterRecovery;

/// <summary>Has a node plan a disaster recovery, and runs a confirmed plan there as a job. It knows no scenario.</summary>
internal sealed class DisasterRecoveryService(
    AgentLink agent,
    VaultDesk vaults,
    JobDesk jobs,
    FormatGuard format,
    JournalSurvey journals,
    TimeProvider time
)
{
    // A job that waits for its node must not overwrite a volume long after somebody else has recovered it.
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(10);

    private readonly PlanCache _plans = new(time);

    public IEnumerable<Operation> Operations() =>
        [
            DisasterRecoveryApi.ListScenarios.HandledBy((http, _) => ListScenariosAsync(http.RequestAborted)),
            DisasterRecoveryApi.Plan.HandledBy((http, _, request) => ShowPlanAsync(request, http.RequestAborted)),
            DisasterRecoveryApi.Start.HandledBy((http, by, request) => StartAsync(request, by, http.RequestAborted)),
            DisasterRecoveryApi.ListUnfinished.HandledBy((http, _) => journals.ListAsync(http.RequestAborted)),
            DisasterRecoveryApi.Cancel.HandledBy((http, by, request) => CancelAsync(request, by, http.RequestAborted)),
        ];

    private async Task<IReadOnlyList<ScenarioInfo>> ListScenariosAsync(CancellationToken cancellationToken)
    {
        var self = await agent.CallAsync(AgentApi.Get, cancellationToken);
        var look = new LookRequest(LookKind.RecoveryScenarios);
        var scenarios = LookOutput.Read(
            PlanningHelpers.ListScenarios,
            await agent.DownloadAsync(NodeVaultApi.Look.At(self.Node!), look, cancellationToken)
        );
        var layout = await agent.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        return
        [
            .. scenarios.Select(scenario =>
                scenario with
                {
                    Options = [.. scenario.Options.Select(option => Suggest(option, layout))],
                }
            ),
        ];
    }

    private static ScenarioOption Suggest(ScenarioOption option, ClusterLayout layout) =>
        option.Placeholder switch
        {
            "VOLUME" => option with { Suggestions = [.. layout.RecoverableNames()] },
            "NODE" => option with { Suggestions = [.. layout.Nodes.Select(node => node.Name)] },
            _ => option,
        };

    private async Task<VaultInfo?> FindVaultAsync(string name, CancellationToken cancellationToken) =>
        (await vaults.ListAsync(cancellationToken)).FirstOrDefault(vault =>
            vault.Name == name || vault.Location == name
        );

    private async Task<PlannedRecovery> ShowPlanAsync(
        DisasterRecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        var vault = await FindVaultAsync(request.Vault, cancellationToken);
        var planned = await PlanAsync(request, cancellationToken);
        _plans.Save(request, vault, planned);
        return planned;
    }

    private async Task<PlannedRecovery> PlanAsync(DisasterRecoveryRequest request, CancellationToken cancellationToken)
    {
        await format.RequireAsync("A disaster recovery", cancellationToken);
        if (
            request
                .Options?.FirstOrDefault(option =>
                    option.Value is null || option.Key.Contains('=', StringComparison.Ordinal)
                )
                .Key is
            { } name
        )
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recover.option",
                $"options: '{name}' is not a valid option with a text value."
            );
        var vault = vaults.Require(request.Vault);
        var node = NodeName.Normalize(request.Node) ?? vaults.NodeFor(vault);
        var look = new LookRequest(LookKind.RecoveryPlan) { Recovery = request };
        return new(await vaults.LookAsync(PlanningHelpers.PlanRecovery, vault, node, look, cancellationToken), node);
    }

    private async Task<DisasterRecoveryStarted> StartAsync(
        DisasterRecoveryRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        if (string.IsNullOrEmpty(request.Fingerprint))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                "fingerprint: is missing.",
                "Review the plan from POST /api/v1/disaster-recovery/plan, and send its fingerprint."
            );

        var (plan, node) = _plans.Take(request, await FindVaultAsync(request.Vault, cancellationToken))
            ?? await PlanAsync(request, cancellationToken);
        plan.RequireUnblocked();
        plan.RequireFingerprint(request.Fingerprint);
        var (operation, job) = await jobs.BeginAsync("recover", node, JobOf(request, plan), by, cancellationToken);
        return new(operation, job, $"{plan.Title}: job {job} started on {node}.");
    }

    private async Task<DisasterRecoveryStarted> CancelAsync(
        CancelDisasterRecoveryRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        if (string.IsNullOrEmpty(request.Node) || string.IsNullOrEmpty(request.Id))
            throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "node and id: both are required.");
        await format.RequireAsync("A disaster recovery", cancellationToken);
        var node = NodeName.Normalize(request.Node);
        var recovery = (await journals.ReadAsync(node, cancellationToken)).FirstOrDefault(one => one.Id == request.Id)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "recover.none",
                $"Node {node} has no unfinished recovery {request.Id}.",
                "List them with GET /api/v1/disaster-recovery/unfinished."
            );
        if (recovery.Running)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.running",
                $"Recovery {request.Id} is running on {node}.",
                "Cancel its job's run or interrupt its command first."
            );

        var resumption = new DisasterRecoveryRequest(recovery.Plan.Scenario, recovery.Vault, recovery.Options);
        var options = JobOf(resumption, recovery.Plan) with { Cancel = true };
        var (operation, job) = await jobs.BeginAsync("recover-cancel", node, options, by, cancellationToken);
        return new(operation, job, $"{recovery.Plan.Title}: job {job} gives it up on {node}.");
    }

    private RecoverJob JobOf(DisasterRecoveryRequest request, RecoveryPlan plan) =>
        new(
            vaults.Require(request.Vault).ToJobVault(),
            request.Scenario,
            request.Options ?? new Dictionary<string, string>(),
            request.Cluster,
            plan.Fingerprint,
            time.GetUtcNow() + StartLimit
        );
}
