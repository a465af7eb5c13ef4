using System.Text.Json.Nodes;
using Holdfast.Simulation.Engine;

namespace Holdfast.Simulation.Replication;

/// <summary><c>./simulate --replication</c></summary>
internal static class ReplicationCampaign
{
    /// <summary>Plays seeds until one fails, prints the result and returns the exit code.</summary>
    public static int Run(
        int first,
        int count,
        ReplicationMistake mistake,
        bool json,
        CancellationToken cancellationToken
    )
    {
        var (seeds, promotions, violation) = (0, 0L, (string?)null);
        try
        {
            for (; seeds < count && !cancellationToken.IsCancellationRequested; seeds++)
                promotions += ReplicationStorm.Play(first + seeds, mistake).Count;
        }
        catch (SimulationException failure)
        {
            violation = failure.Message;
        }

        var result = new JsonObject
        {
            ["seedsPassed"] = seeds,
            ["promotions"] = promotions,
            ["violation"] = violation,
        };
        Console.WriteLine(
            json ? result.ToJsonString() : $"{seeds} seeds passed, with {promotions} promotions. {violation}".TrimEnd()
        );
        return violation is null ? 0 : 1;
    }
}
