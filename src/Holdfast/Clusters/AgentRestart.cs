using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary>Waits for this node's agent after an operation that restarts it.</summary>
internal static class AgentRestart
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until the next agent holds a lease in the store that has replaced the previous one.</summary>
    /// <exception cref="HoldfastException">Code <c>agent.not-back</c>.</exception>
    public static async Task WaitAsync(NodeApiClient agent, TimeProvider time, CancellationToken cancellationToken)
    {
        if (await TryWaitAsync(agent, time, mustSeeExit: false, cancellationToken) is { } cause)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "agent.not-back",
                $"The cluster store was replaced, but this node has not rejoined the cluster: {cause}",
                "Do not repeat the command. Check 'journalctl -u holdfast' and 'holdfast cluster status'."
            );
    }

    /// <param name="mustSeeExit">Whether the previous agent reports that it is a member until it exits.</param>
    /// <returns>Null once the agent is a member, or why it was not at the time limit.</returns>
    public static async Task<string?> TryWaitAsync(
        NodeApiClient agent,
        TimeProvider time,
        bool mustSeeExit,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            string cause;
            var asked = time.GetTimestamp();
            try
            {
                var info = await agent.CallAsync(AgentApi.Get, cancellationToken);
                if (!mustSeeExit && info.State == "member")
                    return null;
                cause = info.Reason;
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
            {
                (mustSeeExit, cause) = (false, error.Message);
            }

            if (time.GetElapsedTime(started) > Limit)
                return cause;
            await Task.Delay(PollPace.After(time.GetElapsedTime(asked), PollInterval), time, cancellationToken);
        }
    }
}
