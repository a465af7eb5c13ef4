namespace Holdfast.DisasterRecovery;

/// <summary>Every scenario, in the order in which help, the console and the runbook list them.</summary>
internal static class DisasterScenarios
{
    public static IReadOnlyList<IDisasterScenario> All { get; } =
    [
        new SelectingScenario(new Nodes.NodeScenario()),
        new SelectingScenario(new Sites.NodesScenario()),
        new SelectingScenario(new Volumes.VolumeScenario()),
        new SelectingScenario(new Rewinds.DatabaseScenario()),
        new SelectingScenario(new Storage.StorageScenario()),
        new SelectingScenario(new Sites.SiteScenario()),
        new SelectingScenario(new Rebuilds.ClusterScenario()),
        new SelectingScenario(new Storage.FailbackScenario()),
    ];

    /// <exception cref="HoldfastException">Code <c>recover.scenario-unknown</c>.</exception>
    public static IDisasterScenario Require(string name) =>
        All.FirstOrDefault(scenario => scenario.Info.Name == name)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "recover.scenario-unknown",
            $"This version has no recovery scenario '{name}'.",
            $"Use one of: {string.Join(", ", All.Select(scenario => scenario.Info.Name))}."
        );
}
