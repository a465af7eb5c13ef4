using System.Globalization;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Status;

namespace Holdfast.Management.History;

/// <summary>Decides whether the history is redundant and complete, and words the warnings.</summary>
internal static class HistoryReport
{
    private const string Link = "/settings";
    private const int MostWarnings = 10;

    public static HistoryStatus Of(HistoryFacts facts)
    {
        var members = facts.Nodes.Where(node => node.IsMember).Select(node => node.Name).ToList();
        bool? redundant =
            facts.IsExternal || members.Count < 2 ? null
            : facts.IsLocal ? false
            : facts.HasStandby;
        List<HistoryGap> missing =
        [
            .. facts.Losses.Select(loss => new HistoryGap("lost", loss.Role ?? loss.Node, null, loss.At, loss.Message)),
            .. facts.Former.Select(former => new HistoryGap("database", former.Role, null, null, former.Problem)),
            .. facts.Nodes.SelectMany(node => new[] { FileGap(facts, node), JournalGap(node) }).OfType<HistoryGap>(),
        ];
        return new()
        {
            Storage =
                facts.IsExternal ? "external"
                : facts.IsLocal ? "sqlite"
                : "replicated",
            Location =
                facts.IsExternal ? "the external database of the management role"
                : facts.IsLocal ? $"{facts.Path} on node {facts.Node}"
                : $"database role {facts.Database}",
            Database = facts.Database,
            Available = facts.IsAvailable,
            Redundant = redundant,
            Missing = missing,
            MovingTo = facts.MovingTo,
            MoveProblem = facts.MoveProblem,
            ImportedFiles =
            [
                .. from node in facts.Nodes
                where node.Import is { Version.Length: > 0 } && !(facts.IsLocal && node.Name == facts.Node)
                select new ImportedFile(node.Name, node.Import!.Path, node.Import.At),
            ],
            Warnings = [.. Warnings(facts, redundant, missing, members)],
        };
    }

    /// <summary>A period as the end of a clause, with a leading space; empty if nothing is known of it.</summary>
    public static string Period(DateTimeOffset? start, DateTimeOffset? end) =>
        (start, end) switch
        {
            (null, null) => "",
            ({ } from, null) => $" since {Format(from)}",
            (null, { } to) => $" until {Format(to)}",
            ({ } from, { } to) => $" from {Format(from)} to {Format(to)}",
        };

    private static HistoryGap? FileGap(HistoryFacts facts, NodeHistory node)
    {
        if (!node.IsMember || (facts.IsLocal && node.Name == facts.Node))
            return null;
        var isOutdated = node.FileUse is { } use && use.Epoch != node.Import?.Epoch;

        // The first release recorded no file use, so a node is asked at least once.
        var isUnknown = node.Import is null && (node.IsUp || !facts.IsLocal);
        var isPending = node.IsUp && (!node.IsFileChecked || node.FileProblem is not null);
        if (!isOutdated && !isUnknown && !isPending)
            return null;
        return new(
            "file",
            node.Name,
            node.Import?.At ?? node.FileUse?.Since,
            node.FileUse?.Until,
            node.IsUp ? node.FileProblem : Down(node)
        );
    }

    private static HistoryGap? JournalGap(NodeHistory node) =>
        node is { IsUp: true, Journal: { Trouble: null, Behind: 0 } }
            ? null
            : new(
                "journal",
                node.Name,
                node.Journal is { Behind: 0, At: { } caughtUp } ? caughtUp : node.Collected,
                null,
                node.IsUp ? node.Journal?.Trouble : Down(node)
            );

    private static string Down(NodeHistory node) => $"Node {node.Name} is down.";

    private static IEnumerable<Need> Warnings(
        HistoryFacts facts,
        bool? redundant,
        List<HistoryGap> missing,
        List<string> members
    )
    {
        if (!facts.IsAvailable)
            yield return Warn("The history database is unavailable.", "The nodes keep new entries in their journals.");
        if (facts.MoveProblem is { } problem)
            yield return Warn(
                $"The history has not moved to database role {facts.MovingTo} yet: {problem}",
                "The move is retried automatically."
            );
        if (redundant is false)
            yield return facts.IsLocal
                ? Warn(
                    $"History is not redundant: it is stored only on node {facts.Node}.",
                    $"Move it to a replicated database: holdfast history move --nodes {string.Join(',', members.Take(3))}"
                )
                : Warn(
                    $"History is not redundant: database role {facts.Database} has no synchronous standby.",
                    $"See 'holdfast role explain {facts.Database}'."
                );

        // What is being copied needs nobody, and while the database is down every source fails for that one reason.
        var stuck = missing.Where(gap => facts.IsAvailable && gap.Problem is not null).ToList();
        foreach (var gap in stuck.Take(MostWarnings))
            yield return Warn($"History is incomplete: {Describe(gap)}. {gap.Problem}", HintFor(gap));
        if (stuck.Count > MostWarnings)
            yield return Warn($"History has {stuck.Count - MostWarnings} more gaps.", "See 'holdfast history status'.");
    }

    public static string Describe(HistoryGap gap)
    {
        var period = Period(gap.From, gap.To);
        return gap.Source switch
        {
            "lost" => "part of it is lost",
            "journal" => $"what node {gap.Name} recorded{period} is only in its journal",
            "file" when period.Length == 0 => $"node {gap.Name} may have a SQLite file that is not imported",
            "file" => $"the history{period} is in the SQLite file on node {gap.Name}",
            _ => $"the history before the last move is in database role {gap.Name}",
        };
    }

    private static string HintFor(HistoryGap gap) =>
        gap.Source switch
        {
            "lost" => "It cannot be recovered. This warning ends after a week.",
            "database" => $"Start role {gap.Name}. To give up that history, stop and delete the role.",
            _ => $"It is added automatically once it can be read. If node {gap.Name} is gone for good, evict it.",
        };

    private static string Format(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private static Need Warn(string sentence, string hint) => new("warning", sentence, hint, Link);
}
