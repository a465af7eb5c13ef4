using Holdfast.Simulation.Protection.Campaigns;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>Something that an administrator or the world can do.</summary>
/// <param name="Weight">How often it is chosen, relative to the others.</param>
/// <param name="Plan">Chooses its details. It returns null if the step is not possible now.</param>
internal sealed record StepKind(string Name, int Weight, Func<Site, Random, PlannedStep?> Plan)
{
    public static IReadOnlyList<StepKind> All { get; } =
    [.. PolicySteps.All, .. HistorySteps.All, .. InstallationSteps.All, .. FaultSteps.All, RecoverySteps.Recover];
}

internal sealed record PlannedStep(string Text, Action Perform);

/// <summary>It has a seed of its own, so that a scenario stays much the same when other steps are left out.</summary>
internal sealed record Step(int Day, StepKind Kind, int Seed);
