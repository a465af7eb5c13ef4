using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Rehearsals;

namespace Holdfast.Agent.Rehearsals;

/// <summary>Where the process that rehearses begins.</summary>
public static class RehearsalEntry
{
    public static HelperHandler[] Handlers() => [RehearsalHelpers.Rehearse.HandledBy((script, _, stop) => RunAsync(script, stop))];

    /// <summary>Rehearses a role, inside the isolation that the agent made.</summary>
    public static async Task<RehearsalOutcome> RunAsync(RehearsalScript script, CancellationToken cancellationToken)
    {
        using var run = new RehearsalRun(script);
        return await run.RunAsync(cancellationToken);
    }
}
