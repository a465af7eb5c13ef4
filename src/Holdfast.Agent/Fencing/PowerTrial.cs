using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Fencing;

/// <summary>Tries a power switch without switching anything.</summary>
internal static class PowerTrial
{
    /// <summary>Returns what is wrong with the power switch of a node, one sentence without its full stop; null when it would do its work as far as can be known.</summary>
    /// <param name="isUp">Whether the node is known to be up, so that its switch has to say so.</param>
    public static async Task<string?> TryAsync(IPowerSwitches switches, NodeName node, bool isUp, CancellationToken cancellationToken)
    {
        if (await switches.AskAsync(node, "monitor", cancellationToken) is { IsDone: false } deaf) return Told("does not respond", deaf);
        return await switches.AskAsync(node, "status", cancellationToken) switch
        {
            { IsDone: true } => null,
            { IsOff: true } => isUp ? $"reports {node} as off although it is up: it controls another machine, or {node} has not been unfenced" : null,
            var answer => Told($"cannot report the status of {node}", answer),
        };
    }

    /// <summary>An answer that is none, in words.</summary>
    public static string Told(string what, FenceAnswer answer) =>
        $"{what}{(answer.ExitCode is { } code ? $" (exit status {code})" : "")}{(answer.Said.Length > 0 ? $": {answer.Said.TrimEnd('.')}" : "")}";
}
