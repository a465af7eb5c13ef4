using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Fencing;

/// <summary>The power switches that the nodes' settings name, asked through fence agents.</summary>
/// <param name="clusterKey">The key that passwords are sealed with.</param>
internal sealed class FenceAgents(ClusterRegistry registry, ClusterFeed feed, Func<CancellationToken, Task<(byte[] Key, long Revision)>> clusterKey, TimeProvider time) : IPowerSwitches
{
    /// <summary>How long an agent may take to answer a question. Pacemaker gives them as long.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long it may take to switch: <c>fence_azure_arm</c> itself waits for 150 s. Together with the status before
    /// and after, this must fit into <see cref="PowerFencing.LongestAttempt"/>.
    /// </summary>
    private static readonly TimeSpan SwitchLimit = PowerFencing.LongestAttempt - (2 * Limit);

    private const int LongestAnswer = 300;

    /// <inheritdoc/>
    public async Task<FenceAnswer> AskAsync(NodeName node, string action, CancellationToken cancellationToken)
    {
        if (feed.Current?.View.SettingsOf(node) is not { Power: { } text } settings) return new(null, $"node {node} no longer has a fence device");
        try
        {
            if (PowerSwitch.Read(await SealedFenceOptions.OpenAsync(node, text, registry, clusterKey, cancellationToken), out var problem) is not { } power)
                return new(null, $"its power setting {problem}");
            return await RunAsync(power, action, settings.PowerPassword is null ? null : await PasswordAsync(node, cancellationToken), time, cancellationToken);
        }
        catch (Exception exception) when (exception is HoldfastException or CryptographicException)
        {
            return new(null, $"its secrets cannot be read from the cluster store: {exception.Message}");
        }
    }

    /// <inheritdoc/>
    public async Task<bool> CutsPowerAsync(NodeName node, CancellationToken cancellationToken) =>
        PowerSwitch.Read(feed.Current?.View.SettingsOf(node).Power ?? "", out _) is { } power && await FenceAgentKind.CutsPowerAsync(power, time, cancellationToken);

    /// <summary>Runs a fence agent.</summary>
    internal static async Task<FenceAnswer> RunAsync(PowerSwitch power, string action, string? password, TimeProvider time, CancellationToken cancellationToken)
    {
        if (CommandCheck.FindProgram(power.Agent) is not { } program) return new(null, $"{power.Agent} is not installed here (package fence-agents)");
        var limit = action is "off" or "on" ? SwitchLimit : Limit;
        var request = power.Request(action, password);
        return await Tool.RunAsync(program, [], limit, time, cancellationToken, request) is { } answer
            ? new(answer.ExitCode, Line(answer.Errors.Trim().Length > 0 ? answer.Errors : answer.Output, power, password))
            : new(null, $"{power.Agent} did not respond within {limit.TotalSeconds:0} s");
    }

    private async Task<string> PasswordAsync(NodeName node, CancellationToken cancellationToken)
    {
        var secret = await registry.FindAsync(RegistryKeys.PowerPassword(node), RegistryJson.Default.SealedSecret, cancellationToken)
            ?? throw new HoldfastException(ErrorKind.NotFound, "node.no-power-password", $"The password for the fence device of node {node} is missing.", $"Set it again: 'holdfast node set {node} powerPassword=-'.");
        return Encoding.UTF8.GetString(NodeKeys.Open((await clusterKey(cancellationToken)).Key, secret.Value, RegistryKeys.PowerPasswordName(node)));
    }

    // An agent may repeat what it was told; this goes into journals and into the store.
    private static string Line(string said, PowerSwitch power, string? password)
    {
        var secrets = power.Options.SelectMany(option => FenceSecrets.Find($"{option.Key}={option.Value}")).Select(option => option.Value.Trim('"')).Append(password ?? "");
        foreach (var secret in secrets.Where(secret => secret.Length > 0).OrderByDescending(secret => secret.Length)) said = said.Replace(secret, "…", StringComparison.Ordinal);
        var line = string.Join("; ", said.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        return line.Length <= LongestAnswer ? line : $"…{line[^LongestAnswer..]}"; // What it ended with comes last.
    }
}
