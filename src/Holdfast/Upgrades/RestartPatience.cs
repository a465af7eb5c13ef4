using System.Runtime.CompilerServices;
using Holdfast.Cli.Clusters;
using Holdfast.Cluster;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Upgrades;

/// <summary>Follows an operation that restarts the very agent it is asked of: when that is announced, it is waited for and asked again.</summary>
internal static class RestartPatience
{
    /// <summary>The lines of the whole operation.</summary>
    /// <exception cref="HoldfastException">Code <c>upgrade.not-back</c>, or what ended the operation.</exception>
    public static async IAsyncEnumerable<ProgressLine> FollowAsync(NodeApiClient agent, Func<IAsyncEnumerable<ProgressLine>> ask, TimeProvider time, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var again = true;
        while (again)
        {
            again = false;
            await foreach (var line in ask().WithCancellation(cancellationToken))
            {
                again = line.Again;
                if (!again) yield return line;
            }

            if (again && await AgentRestart.TryWaitAsync(agent, time, mustSeeExit: true, cancellationToken) is { } why)
                throw new HoldfastException(ErrorKind.Unavailable, "upgrade.not-back", $"This node did not rejoin the cluster: {why}", "Check 'journalctl -u holdfast', fix the cause and run the command again.");
        }
    }
}
