using Holdfast.Simulation.Protection.Checks;

namespace Holdfast.Simulation.Protection.Campaigns;

internal sealed record Outcome(Counts Counts, Failure? Failure);

/// <param name="Steps">What led to it.</param>
internal sealed record Failure(Invariant Invariant, int Day, string Message, IReadOnlyList<string> Steps)
{
    public override string ToString() =>
        string.Join(
            '\n',
            [.. Steps.Select(step => $"  {step}"), $"Invariant {(int)Invariant} ({Invariant}) fails on {Message}"]
        );
}
