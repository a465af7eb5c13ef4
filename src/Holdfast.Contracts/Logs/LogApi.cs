using System.Collections.Immutable;
using Holdfast.Contracts.Effects;

namespace Holdfast.Contracts.Logs;

/// <summary>The operations that read logs. Their secrets are masked for every caller (ADR 127).</summary>
public static class LogApi
{
    public const int DefaultLines = 200;
    public const int MaxLines = 5000;

    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<LogPage> OfRole =>
        new(Group, "/roles/{role}/logs", "Returns the newest output and events of a role, from all nodes.")
        {
            Query = RoleFilters,
        };

    public static Contract<LogPage> OfJob =>
        new(Group, "/jobs/{job}/logs", "Returns the newest output and events of a job, from all nodes.")
        {
            Areas = [ApiArea.Jobs],
            Query = RoleFilters,
        };

    public static Contract<LogPage> OfNode =>
        new(Group, "/nodes/{node}/logs", "Returns a node's newest events, and the output of its agent and etcd.")
        {
            Areas = [ApiArea.Cluster, ApiArea.History],
            Query = Filters,
        };

    public static Contract<Stream> SupportBundle =>
        new(
            Group,
            "/support-bundle",
            "Downloads the status, events, configuration and logs of all nodes, with secrets masked, as a tar.gz file.",
            Effect.Reveals
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.Cluster),
            ResponseMediaType = "application/gzip",
        };

    /// <summary>Gets the parameter of lists. They are polled often, so they read logs only on request.</summary>
    internal static (string, string) OutputParameter =>
        ("output", "Set to true to add lastOutput to the first 10 failures.");

    private static ImmutableArray<(string, string)> Filters =>
        [
            ("since", "Earliest time: a date and time (UTC by default), or an age such as 10m."),
            ("until", "Latest time, in the same forms."),
            ("limit", "Number of lines, from 0 to 5000. Default: 200."),
            ("source", "Only this source, such as a resource or events."),
            ("after", "The cursor of the previous response, to follow the log."),
        ];

    private static ImmutableArray<(string, string)> RoleFilters =>
        [.. Filters, ("node", "Only lines from this node."), ("run", "Only the output of this job run.")];
}
