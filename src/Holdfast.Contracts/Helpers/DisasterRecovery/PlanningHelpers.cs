using System.Text.Json.Serialization;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.Vaults;

namespace Holdfast.Contracts.Helpers.DisasterRecovery;

/// <summary>The queries of the disaster recovery wizard.</summary>
public static class PlanningHelpers
{
    public static HelperCall<LocalAgentRequest, IReadOnlyList<ScenarioInfo>> ListScenarios =>
        new("list-scenarios", PlanningHelperJson.Default);

    public static HelperCall<NoContent, IReadOnlyList<UnfinishedRecovery>> ListUnfinished =>
        new("list-unfinished", PlanningHelperJson.Default);

    public static HelperCall<PlanRequest, RecoveryPlan> PlanRecovery =>
        new("plan-recovery", PlanningHelperJson.Default);
}

/// <param name="RunDirectory">The directory of the agent's socket.</param>
public sealed record PlanRequest(VaultTarget Vault, DisasterRecoveryRequest Recovery, string RunDirectory);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LocalAgentRequest))]
[JsonSerializable(typeof(IReadOnlyList<ScenarioInfo>))]
[JsonSerializable(typeof(NoContent))]
[JsonSerializable(typeof(IReadOnlyList<UnfinishedRecovery>))]
[JsonSerializable(typeof(PlanRequest))]
[JsonSerializable(typeof(RecoveryPlan))]
public sealed partial class PlanningHelperJson : JsonSerializerContext;
