using System.Globalization;
using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Secrets;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Logs;
using Holdfast.Leash.Protocol;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.LogQueries;

/// <summary>Serves the logs of roles, jobs and nodes. They stay readable without quorum.</summary>
internal sealed class LogFeature : IAgentFeature, IDisposable
{
    private readonly NodeContext _node;

    public LogFeature(NodeContext node, SecretFeature secrets, PeerFeature peers)
    {
        _node = node;
        var masks = new LogMasks(Path.Join(node.Options.StateDirectory, "log-masks.json"), secrets.OpenAsync);
        Local = new(node.Logs, masks, node.Journal, () => View, !node.Options.Development, node.Time);
        Cluster = new(node.Name, Local, peers.Client, () => View, node.Time);
        Failures = new(Cluster, node.Time);
    }

    public LocalLogs Local { get; }

    public ClusterLogs Cluster { get; }

    public FailureOutput Failures { get; }

    private ClusterView? View => _node.Feed.Current?.View;

    public void AddLoops(NodeLoops loops) => loops.Add("log masking", RememberSecretsAsync);

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited)
            _node.Logs.Nudge();
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        var always = routes.Always;
        always.Map(LogApi.OfRole, http =>
            ReadAsync(http, http.Role().Role, http.Query("node") ?? http.Role().Node?.Value)
        );
        always.Map(LogApi.OfJob, http => ReadAsync(http, RequireJob(new(Part(http, "job"))), http.Query("node")));
        always.Map(LogApi.OfNode, http => ReadAsync(http, null, Part(http, "node")));
        always.MapPeer(
            $"POST /{ClusterLogs.PeerPath}",
            () => LogJson.Default.LogExcerpt,
            async http =>
                await Cluster.AskNodeAsync(
                    _node.Name,
                    await BodyAsync(http, LogJson.Default.LogQuery),
                    http.RequestAborted
                )
        );
        always.MapPeer(
            $"GET /{ClusterLogs.PeerPath}",
            () => PeerJson.Default.IReadOnlyListString,
            http => Local.ListAsync(http.RequestAborted)
        );
    }

    public void Dispose() => Local.Dispose();

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "request.invalid", message);

    private async Task RememberSecretsAsync(CancellationToken cancellationToken)
    {
        ClusterView? known = null;
        while (true)
        {
            var state = _node.Feed.Current;
            if (
                state?.View is { } view
                && (view.Roles != known?.Roles || view.EnvironmentSecrets != known.EnvironmentSecrets)
            )
                await Local.RememberSecretsAsync(known = view, cancellationToken);
            await _node.Feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private async Task<LogPage> ReadAsync(HttpContext http, RoleName? role, string? node)
    {
        var query = ParseQuery(http, role);
        var nodes = await Cluster.AskAsync(query, node is null ? null : RequireNode(new(node)), http.RequestAborted);
        var log = LogExcerpt.Merge(nodes, query);

        // A node that is missing now continues from its old position when it returns.
        var positions = query.After?.SetItems(log.Positions) ?? log.Positions;

        // The log of a deleted role stays readable.
        if (role is { } name && positions.IsEmpty && View is { } view && !view.Roles.ContainsKey(name))
        {
            var known = PolicyJobNames.PoliciesOf(view).Union(view.Roles.Keys.Select(other => other.Value));
            var unknown = NearestName.NotFound("role", name.Value, known.Except([name.Value]));
            var message = string.Join(' ', log.Missing.Select(gap => gap.Reason).Prepend(unknown.Message));
            throw new HoldfastException(unknown.Kind, unknown.Code, message, unknown.Hint);
        }

        return new(log.Lines, log.Missing, log.Truncated, LogCursor.Format(positions));
    }

    private LogQuery ParseQuery(HttpContext http, RoleName? role)
    {
        var limit = LogApi.DefaultLines;
        if (
            http.Query("limit") is { } text
            && !(
                int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit)
                && limit <= LogApi.MaxLines
            )
        )
            throw Invalid($"limit: '{text}' is not a number from 0 to {LogApi.MaxLines}.");
        var (since, until) = (Time("since"), Time("until"));
        if (until < since)
            throw Invalid($"until ({until:u}) is before since ({since:u}).");
        var after = http.Query("after") is { } cursor
            ? LogCursor.TryParse(cursor) ?? throw Invalid("after: the value is not the cursor of a log.")
            : null;
        return new(role?.Value, limit, since, until, http.Query("run"), http.Query("source")?.Split(','), after);

        DateTimeOffset? Time(string name) => LogTimes.Parse(name, http.Query(name), TimeZoneInfo.Utc, _node.Time);
    }

    // A token that is limited to jobs must not read the output of a service.
    private RoleName RequireJob(RoleName name) =>
        View?.Roles.GetValueOrDefault(name).Value?.Resources is [{ Type: JobRoles.ResourceType }]
            ? name
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "job.not-found",
                $"There is no job {name}.",
                "See 'holdfast job list'.",
                details: new(SuggestedAction.Show("job"))
            );

    private NodeName RequireNode(NodeName name) =>
        name == _node.Name || Cluster.Nodes.Any(node => node.Name == name)
            ? name
            : throw NearestName.NotFound("node", name.Value, Cluster.Nodes.Select(node => node.Name.Value));
}
