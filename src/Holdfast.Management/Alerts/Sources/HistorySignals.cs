using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.History;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports history that cannot be copied or moved. History that is being copied is no problem.</summary>
internal static class HistorySignals
{
    public const string Source = "history";

    public static ImmutableArray<AlertSignal> Of(HistoryStatus history) =>
        history.Missing.FirstOrDefault(one => one.Problem is not null) is { Problem: { } problem } gap
            ? [Signal($"The management history lacks entries from {gap.Name}.", problem)]
        : history.MoveProblem is { } reason
            ? [Signal($"The management history has not moved to {history.MovingTo ?? "SQLite"} yet.", reason)]
        : [];

    private static AlertSignal Signal(string sentence, string cause) =>
        new()
        {
            Trigger = AlertTrigger.HistoryIncomplete,
            Subject = "history",
            Sentence = sentence,
            Because = cause,
            Hint = "Fix the cause that 'holdfast history status' shows. Copying resumes automatically.",
        };
}
