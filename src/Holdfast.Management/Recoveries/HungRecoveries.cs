using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Recoveries;

/// <summary>Finds the recoveries that have not reported for minutes although their node responds.</summary>
internal sealed class HungRecoveries
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private Dictionary<string, DateTimeOffset> _silentSince = [];

    public IReadOnlyList<AlertSignal> Observe(RecoveryList list, DateTimeOffset now)
    {
        var silent = FindSilent(list).ToList();
        _silentSince = silent.ToDictionary(one => one.Subject, one => _silentSince.GetValueOrDefault(one.Subject, now));
        return [.. silent.Where(one => now - _silentSince[one.Subject] >= Limit)];
    }

    private static IEnumerable<AlertSignal> FindSilent(RecoveryList list)
    {
        var resources = list
            .Recoveries.Where(one => one is { State: RecoveryState.Unknown, Node: not null })
            .Where(one => !list.Warnings.Any(warning => warning.Node == one.Node && !warning.IsOfRecovery()))
            .ToList();
        foreach (var one in resources)
            yield return SignalOf(RecoverySignals.SubjectOf(one), $"The recovery {one.Name}", one.Node!, one.Role);

        // A process that does not reply has no known name. Those beyond the node's silent resources are outside a role.
        var nodes = list
            .Warnings.Where(one => one.Node is not null && one.IsOfRecovery())
            .GroupBy(one => one.Node!)
            .Where(warnings => warnings.Count() > resources.Count(one => one.Node == warnings.Key));
        foreach (var node in nodes.Select(warnings => warnings.Key))
            yield return SignalOf($"recovery:unresponsive@{node}", "A recovery", node, role: null);
    }

    private static AlertSignal SignalOf(string subject, string recovery, string node, string? role) =>
        new()
        {
            Trigger = AlertTrigger.RecoveryProblem,
            Subject = subject,
            Related = role is null ? [$"node:{node}"] : [$"node:{node}", $"role:{role}"],
            Sentence = $"{recovery} on {node} does not respond.",
            Because = $"Its node responds, but it has not reported its status for {Limit.TotalMinutes:0} minutes.",
            Hint = "Its clients may hang. Check its process and its disks. For details: holdfast recovery list",
        };
}
