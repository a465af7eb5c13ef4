namespace Holdfast.Contracts.Nodes;

/// <summary>The operations that read the nodes' journals.</summary>
public static class EventApi
{
    private static readonly ApiGroup Group = new(ApiArea.History, ApiServers.Node);

    /// <summary>Gets how long <see cref="ReadJournal"/> waits for an entry.</summary>
    public static TimeSpan LongestWait => TimeSpan.FromSeconds(20);

    public static Contract<IReadOnlyList<ClusterEvent>> List =>
        new(Group, "/events", "Lists recent events from all nodes.")
        {
            Query =
            [
                ("limit", "Number of events, up to 2000."),
                ("role", "Filter by role."),
                ("node", "Filter by node."),
                ("follow", "Set to true to stream this node's new events as JSON lines."),
            ],
        };

    public static Contract<JournalPage> ReadJournal =>
        new(Group, "/journal", "Reads a page of one node's journal.")
        {
            Query =
            [
                ("node", "The node. Default: this one."),
                ("after", "The position to continue from."),
                ("limit", "Number of entries, up to 1000."),
                ("wait", "Set to true to wait up to 20 seconds for an entry after that position."),
            ],
        };

    /// <summary>Turns a call of <see cref="List"/> into one that streams new events.</summary>
    public static Contract<IAsyncEnumerable<ClusterEvent>> Following(Contract<IReadOnlyList<ClusterEvent>> call) =>
        new(Group, call.Path, call.Summary) { Target = call.With("follow", true).Target };
}
