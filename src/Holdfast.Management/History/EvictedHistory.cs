using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.History;

/// <summary>Finds the history that was lost with evicted nodes, which the cluster no longer lists. Pure.</summary>
/// <param name="FileUses">See <see cref="FileUse"/>.</param>
/// <param name="WereDown">The nodes that were down when they were last listed.</param>
/// <param name="Imports">The imports into the database in use.</param>
/// <param name="Collected">When that database last received entries of each node's journal.</param>
internal sealed record EvictedHistory(
    IReadOnlyDictionary<string, FileUse> FileUses,
    IReadOnlyList<string> WereDown,
    IReadOnlyDictionary<string, ImportRow> Imports,
    IReadOnlyDictionary<string, DateTimeOffset> Collected
)
{
    /// <summary>The kind of the event that says that a node was evicted with history that nobody else has.</summary>
    public const string NodeLost = "history.node-lost";

    /// <summary>The document that holds <see cref="WereDown"/>.</summary>
    public const string Document = "history-nodes-down";

    /// <summary>Gets the loss events that the database in use already has.</summary>
    public IReadOnlyList<EventRow> Recorded { get; init; } = [];

    /// <summary>The next value of <see cref="WereDown"/>. An evicted node stays until its loss is recorded.</summary>
    public static string[] UpdateDown(IEnumerable<string> wereDown, IReadOnlyList<NodeStatus> nodes) =>
        [
            .. wereDown
                .Except(nodes.Where(node => node.State == "up").Select(node => node.Name))
                .Union(
                    nodes.Where(node => node is { State: "down", Kind: not NodeKind.Client }).Select(node => node.Name)
                )
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Each evicted node that is still on record, with an event if history was lost with it.</summary>
    public IEnumerable<(string Node, EventRow? Loss)> Find(IEnumerable<string> listed, DateTimeOffset now) =>
        FileUses
            .Keys.Union(WereDown)
            .Except(listed)
            .Select(node => (node, IsRecorded(node) ? null : LossOf(node, now)));

    // A node stays on record if the cluster store fails after its event was written. One that has joined again is new.
    private bool IsRecorded(string node) =>
        Recorded.Any(loss =>
            loss.Kind == NodeLost
            && loss.Node == node
            && loss.At >= Collected.GetValueOrDefault(node)
            && loss.At >= (FileUses.GetValueOrDefault(node)?.Since ?? default)
        );

    private EventRow? LossOf(string node, DateTimeOffset now)
    {
        List<string> parts = [];
        var import = Imports.GetValueOrDefault(node);
        if (FileUses.GetValueOrDefault(node) is { } use && use.Epoch != import?.Epoch)
            parts.Add($"its SQLite history{HistoryReport.Period(import?.At ?? use.Since, use.Until)}");
        if (WereDown.Contains(node))
        {
            var since = HistoryReport.Period(Collected.TryGetValue(node, out var at) ? at : null, null);
            parts.Add($"anything that it recorded{since}");
        }

        var message =
            $"The history is incomplete because node {node} was evicted. Missing: {string.Join(", and ", parts)}.";
        return parts.Count == 0 ? null : new(0, now, node, NodeLost, null, null, null, message, null);
    }
}
