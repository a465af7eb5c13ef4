using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Answers;

/// <summary><c>holdfast what-if</c></summary>
internal static class WhatIfCommand
{
    public static Verb Create()
    {
        var down = Arguments.List("--down", "The nodes that fail at the same time.", "NODES");
        return new Verb("what-if", "Predict the effect of node failures. Without --down, covers each node and, in small clusters, each pair of nodes.", "holdfast what-if --down b,c", "holdfast what-if") { down }
            .Does((run, cancellationToken) => run.Get(down) is { Length: > 0 } nodes
                ? run.ShowAsync(ClusterApi.WhatIf.With("down", string.Join(',', nodes)), answer => Write(answer, run.Report), cancellationToken)
                : run.ShowAsync(ClusterApi.ListFailures, map => WriteMap(map, run.Report), cancellationToken));
    }

    private static void Write(WhatIfAnswer answer, Report report)
    {
        TextWrap.Write(report.Out, answer.Votes, report.Width, indent: 0);
        report.Line();
        OutlookText.Table(answer.Roles).Write(report.Out, report.Palette, report.Width);
    }

    private static void WriteMap(IReadOnlyList<FailureOutlook> map, Report report)
    {
        var table = new TextTable("LOST", "STORE", "MOVES", "OFFLINE");
        foreach (var failure in map)
        {
            var offline = failure.Offline.Select(role => failure.NeedsWord.Contains(role) ? $"{role} (until confirm-down)" : role)
                .Concat(failure.WritesBlocked.Select(role => $"{role} (writes block)"));
            table.Row(string.Join(", ", failure.Down), failure.Store, Phrases.OrNothing(failure.Moves.Count > 3 ? $"{failure.Moves.Count} roles" : string.Join(", ", failure.Moves)), Phrases.OrNothing(string.Join(", ", offline)));
        }
        table.Write(report.Out, report.Palette, report.Width);
        foreach (var failure in map.Where(one => one is { Down.Count: 1, Differing.Count: > 0 }))
            report.Warn($"If {failure.Down[0]} fails, {string.Join(", ", failure.Differing!)} would move to a node "
                + $"whose set-up differs. See: holdfast what-if --down {failure.Down[0]}");
        if (map.Count > FailureOutlook.MostNodesForPairs) report.Line("Pairs of nodes are not listed for a cluster of this size. To check one: holdfast what-if --down a,b");
    }
}
