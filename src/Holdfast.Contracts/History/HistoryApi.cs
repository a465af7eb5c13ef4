using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.History;

/// <summary>The operations on the history database.</summary>
public static class HistoryApi
{
    private static readonly ApiGroup Group = new(ApiArea.History, ApiServers.Rest);

    /// <summary>Gets the query parameters of every operation that returns a <see cref="Page{T}"/>.</summary>
    internal static (string, string)[] Paging =>
        [
            ("from", "Start time, inclusive (RFC 3339)."),
            ("to", "End time, exclusive (RFC 3339)."),
            ("limit", "Page size, 1 to 500. Default: 100."),
            ("after", "Pagination cursor: the next value of the previous page."),
        ];

    public static Contract<HistoryStatus> GetStatus =>
        new(Group, "/history", "Returns where the history is stored, and whether it is redundant and complete.");

    public static Contract<HistoryMoveRequest, Done> Move =>
        new(
            Group,
            "POST /history/move",
            Configures,
            [],
            "Starts moving the history to a replicated database role, or back to SQLite."
        )
        {
            Areas = [ApiArea.Settings, ApiArea.Cluster],
        };

    public static Contract<Page<OperationRow>> ListRuns =>
        new(Group, "/operations", "Lists job runs.")
        {
            RestAlias = "/job-runs",
            Query =
            [
                ("job", "Filter by job."),
                ("state", "Filter by state."),
                ("node", "Filter by node."),
                ("kind", "Filter by job kind."),
                ("policy", "Filter by policy."),
                ("item", "Filter by protected item."),
                ("thing", "Same as item."),
                .. Paging,
            ],
        };

    public static Contract<OperationRow> GetRun =>
        new(Group, "/operations/{id}", "Returns a job run.") { RestAlias = "/job-runs/{id}" };

    public static Contract<Stream> GetScreenshot =>
        new(Group, "/operations/{id}/screenshot", "Returns the screenshot of a boot verification.", Reveals)
        {
            RestAlias = "/job-runs/{id}/screenshot",
            ResponseMediaType = "image/png",
        };

    public static Contract<Page<EventRow>> ListEvents =>
        new(Group, "/events", "Lists events from all nodes.")
        {
            Query =
            [
                ("kind", "Filter by event kind; role.* matches a prefix."),
                ("role", "Filter by role."),
                ("node", "Filter by node."),
                ("text", "Filter by text in the message."),
                .. Paging,
            ],
        };

    public static Contract<Page<AuditRow>> ListAudit =>
        new(Group, "/history/audit", "Lists audit log entries.")
        {
            Query = [("who", "Filter by user."), ("text", "Filter by text in the action."), .. Paging],
        };

    public static Contract<Page<PlacementRow>> ListPlacements =>
        new(Group, "/history/placements", "Lists the ownership history of roles.")
        {
            Query = [("role", "Filter by role."), ("node", "Filter by owner node."), .. Paging],
        };

    public static Contract<ChartAnswer> GetChart =>
        new(
            Group,
            "/charts/{chart}",
            "Returns the time series of a chart (throughput, deduplication, outages, rpo, duration, vaultSize, "
                + "vaultFree or fleetVaultSize), at most 500 points each."
        )
        {
            Query =
            [
                ("from", "Start time. Default: one week before the end."),
                ("to", "End time. Default: now."),
                ("subject", "Return only this series."),
            ],
        };
}
