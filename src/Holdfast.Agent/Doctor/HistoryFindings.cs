using Holdfast.Agent.Doors;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Reports whether the management history is redundant and complete, once for the cluster.</summary>
internal sealed class HistoryFindings(NodeName self, ManagementFeature management)
{
    private const string Check = "history";

    public async Task<IReadOnlyList<Finding>> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await management.AskAsync(HistoryApi.GetStatus, cancellationToken) is not { } status)
                return [];
            return status.Warnings.Count == 0
                ? [new(self.Value, Check, FindingLevel.Ok, $"The history is stored in {status.Location}.")]
                : [.. status.Warnings.Select(warning => Warn(warning.Sentence, warning.Hint))];
        }
        catch (HoldfastException error)
        {
            return [Warn($"The history could not be checked: {error.Message}", error.Hint)];
        }
    }

    private Finding Warn(string message, string? hint) => new(self.Value, Check, FindingLevel.Warning, message, hint);
}
