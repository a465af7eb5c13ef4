namespace Holdfast.DisasterRecovery;

/// <summary>Every scenario, in the order in which help, the console and the runbook list them.</summary>
internal static class RecoveryScenarios
{
    public static IReadOnlyList<IRecoveryScenario> All { get; } =
    [
        new Nodes.NodeScenario(),
        new Sites.NodesScenario(),
        new Volumes.VolumeScenario(),
        new Storage.StorageScenario(),
        new Sites.SiteScenario(),
        new Storage.FailbackScenario(),
    ];

    /// <exception cref="HoldfastException">Code <c>recover.scenario-unknown</c>.</exception>
    public static IRecoveryScenario Require(string name) =>
        All.FirstOrDefault(scenario => scenario.Info.Name == name)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "recover.scenario-unknown",
            $"This version has no recovery scenario '{name}'.",
            $"Use one of: {string.Join(", ", All.Select(scenario => scenario.Info.Name))}."
        );
}
