using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Fencing;

namespace Holdfast.Agent.Fencing;

/// <summary>Tells power fence agents from fabric ones, which only disconnect a machine that keeps running.</summary>
internal static partial class FenceAgentKind
{
    /// <summary>Asks the agent for its metadata, which contacts no device. False when it does not answer.</summary>
    public static async Task<bool> CutsPowerAsync(
        PowerSwitch power,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        // fence_azure_arm is either, and its metadata does not say which.
        if (power.Options.Any(option => option.Key is "network-fencing" or "network_fencing"))
            return false;

        var answer = await Tool.RunAsync(
            power.Agent,
            [],
            FenceAgents.Limit,
            time,
            cancellationToken,
            input: "action=metadata\n"
        );
        // A site's own script may have no metadata; it counts as a power agent.
        return answer is not null && !UnfencingAction().IsMatch(answer.Output);
    }

    [GeneratedRegex("""<action\s[^>]*\b(automatic|on_target)\s*=\s*["'](1|true)["']""")]
    private static partial Regex UnfencingAction();
}
