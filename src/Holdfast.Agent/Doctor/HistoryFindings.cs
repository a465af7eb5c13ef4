using Holdfast.Cluster.Naming;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Reports whether the management history is redundant and complete, once for the cluster.</summary>
internal sealed class HistoryFindings(NodeName self, Func<CancellationToken, Task<HistoryStatus?>> getStatus)
{
    private const string Check = "history";

    public async Task<IReadOnlyList<Finding>> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await getStatus(cancellationToken) is not { } status)
                return [];
            List<Finding> findings = [.. status.Warnings.Select(warning => Warn(warning.Sentence, warning.Hint))];
            var copying = status.Missing.Where(gap => gap is { Problem: null, Source: not "journal" }).ToList();
            if (status.Available && copying.Count > 0)
            {
                var sources = string.Join(", ", copying.Select(gap => gap.Name));
                findings.Add(
                    Warn($"History is incomplete: it is being copied from {sources}.", "See 'holdfast history status'.")
                );
            }

            return findings.Count > 0
                ? findings
                : [new(self.Value, Check, FindingLevel.Ok, $"The history is stored in {status.Location}.")];
        }
        catch (HoldfastException error)
        {
            return [Warn($"The history could not be checked: {error.Message}", error.Hint)];
        }
    }

    private Finding Warn(string message, string? hint) => new(self.Value, Check, FindingLevel.Warning, message, hint);
}
