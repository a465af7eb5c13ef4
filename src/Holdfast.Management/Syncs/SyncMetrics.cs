using System.Text;
using Holdfast.Contracts.Syncs;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Syncs;

/// <summary>The Prometheus metrics of syncs.</summary>
internal static class SyncMetrics
{
    public static void Write(StringBuilder text, IReadOnlyList<SyncInfo> syncs)
    {
        PerSync("held", "Whether the brake holds changes.", sync => sync.Held is null ? 0 : 1);
        PerSync("paused", "Whether a user paused the sync.", sync => sync.IsPaused ? 1 : 0);
        PerSync("failed_paths", "Paths that currently cannot be synced.", sync => sync.FailedPaths);
        Counter("changes", "Changes that were applied.", sync => sync.Totals.Changes);
        Counter("conflicts", "Conflicts.", sync => sync.Totals.Conflicts);
        Counter("transferred_bytes", "Bytes that were transferred.", sync => sync.Totals.BytesTransferred);
        Counter("saved_bytes", "Bytes that needed no transfer.", sync => sync.Totals.BytesSaved);
        PerEndpoint("endpoint_available", "Whether an endpoint is ready to sync.", one => one.Available ? 1 : 0);
        PerEndpoint("lag_seconds", "How long an endpoint has been behind.", one => one.LagSeconds);
        PerEndpoint("backlog_changes", "Changes that have not arrived at an endpoint.", one => one.Backlog);
        PerEndpoint("backlog_bytes", "Size of the backlog of an endpoint.", one => one.BacklogBytes);

        void Counter(string name, string help, Func<SyncInfo, double> value) =>
            PerSync($"{name}_total", help, value, "counter");

        void PerSync(string name, string help, Func<SyncInfo, double> value, string type = "gauge") =>
            Family(text, $"holdfast_sync_{name}", help, syncs.Select(sync => (LabelOf(sync), value(sync))), type);

        void PerEndpoint(string name, string help, Func<SyncEndpointInfo, double> value) =>
            Family(
                text,
                $"holdfast_sync_{name}",
                help,
                from sync in syncs
                from endpoint in sync.Endpoints
                select ($"{LabelOf(sync)},endpoint=\"{Label(endpoint.Name)}\"", value(endpoint))
            );
    }

    private static string LabelOf(SyncInfo sync) => $"sync=\"{Label(sync.Name)}\"";
}
