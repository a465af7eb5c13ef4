using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>
/// What the cluster itself answers: passed on to this node's agent as the person who asks. Levels are those of the node API, from the same table; what only makes sense on a
/// machine itself (to create a cluster, to join one, to recover it) is not here.
/// </summary>
internal sealed class NodeOperations(AgentLink agent, IDeclarationSchema schema)
{
    private const string Json = "application/json";
    private const string Yaml = "application/yaml";
    private const string Lines = "application/x-ndjson";

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/agent", "Returns information about the node that serves the request.", ApiJson.Default.AgentInfo),
        Get("/cluster", "Returns the cluster status: nodes, roles, store and warnings.", ApiJson.Default.ClusterStatus),
        Act("POST", "/cluster/stop", "Stops all roles and jobs except the management service."),
        Act("POST", "/cluster/start", "Starts the roles and jobs of a stopped cluster."),
        Act("POST", "/cluster/maintenance", "Starts maintenance mode for the cluster.", ApiJson.Default.MaintenanceRequest),
        Act("DELETE", "/cluster/maintenance", "Ends maintenance mode for the cluster."),
        Get("/nodes", "Lists nodes.", ApiJson.Default.IReadOnlyListNodeStatus),
        Act("POST", "/nodes/{node}/pause", "Pauses a node so that it receives no new roles."),
        Act("POST", "/nodes/{node}/resume", "Resumes a node so that it can receive roles."),
        Act("POST", "/nodes/{node}/drain", "Drains a node by moving all its roles to other nodes."),
        Act("POST", "/nodes/{node}/evict", "Evicts a node from the cluster."),
        Act("POST", "/nodes/{node}/revoke", "Evicts a node and rotates the cluster key."),
        Act("POST", "/nodes/{node}/confirm-down", "Confirms manual fencing of a node so that its roles can fail over."),
        Act("POST", "/nodes/{node}/renew-certificate", "Renews a node's certificate."),
        Pass("POST", "/nodes/{node}/test", "Tests the connection to a node: latency, clock offset, version and certificates.") with { Answer = ApiJson.Default.NodeTestAnswer },
        Get("/nodes/{node}/settings", "Returns a node's settings and their defaults.", ApiJson.Default.NodeSettingsAnswer),
        Act("PUT", "/nodes/{node}/settings", "Replaces a node's settings. Omitted settings are reset to their defaults.", ApiJson.Default.NodeSettings),
        Get("/nodes/{node}/reboot", "Reports whether a node can be rebooted safely, and the impact.", ApiJson.Default.RebootAnswer),
        Get("/roles", "Lists roles.", ApiJson.Default.IReadOnlyListRoleSummary),
        Get("/roles/{role}", "Returns a role with its configuration and recent placement decisions.", ApiJson.Default.RoleDetail),
        Act("DELETE", "/roles/{role}", "Deletes a role."),
        Get("/roles/{role}/explain", "Explains the placement of a role.", ApiJson.Default.RoleExplain),
        Get("/roles/{role}/standby", "Lists a role's standby nodes with estimated failover times.", ApiJson.Default.IReadOnlyListStandby),
        Act("POST", "/roles/{role}/move", "Moves a role to another node.", ApiJson.Default.MoveRequest),
        Act("POST", "/roles/{role}/start", "Starts a role."),
        Act("POST", "/roles/{role}/stop", "Stops a role."),
        Act("POST", "/roles/{role}/failback", "Fails a role back to its preferred owner."),
        Act("POST", "/roles/{role}/stay", "Declines failback and keeps a role on its current owner."),
        Act("POST", "/roles/{role}/maintenance", "Starts maintenance mode for a role.", ApiJson.Default.MaintenanceRequest),
        Act("DELETE", "/roles/{role}/maintenance", "Ends maintenance mode for a role."),
        Pass("POST", "/roles/{role}/rehearse", "Rehearses a failover by starting a role in isolation on a standby node.") with { Answer = ApiJson.Default.RehearsalAnswer, Query = Query(("on", "Node to rehearse on. Default: the failover target."), ("freeze", "Includes the role's disks by freezing them for at most this long, such as 5s. Writes block meanwhile.")) },
        Act("POST", "/roles/{role}/resources", "Adds a resource, defined in YAML, to a role.") with { TextBody = Yaml },
        Act("POST", "/roles/{role}/resources/{resource}/online", "Brings a resource online."),
        Act("POST", "/roles/{role}/resources/{resource}/offline", "Takes a resource offline."),
        Act("POST", "/roles/{role}/resources/{resource}/restart", "Restarts a resource."),
        Act("POST", "/roles/{role}/resources/{resource}/use-network-name", "Sets a resource's host name to the role's network name."),
        // As this build has them: the nodes of a cluster run the same one.
        Answering.Get("/resource-types", AccessLevel.Viewer, "Lists resource types and their properties.", ApiJson.Default.IReadOnlyListResourceTypeInfo,
            (_, _) => Task.FromResult(schema.ResourceTypes)),
        Get("/what-if", "Predicts the effect of node failures.", ApiJson.Default.WhatIfAnswer) with { Query = Query(("down", "Comma-separated list of failed nodes.")) },
        Get("/failures", $"Reports the effect of each single-node failure and, for up to {FailureOutlook.MostNodesForPairs} nodes, each two-node failure.", ApiJson.Default.IReadOnlyListFailureOutlook) with { Query = Query(("pairs", "Set to false to report single-node failures only.")) },
        Get("/doctor", "Runs diagnostics on every node.", ApiJson.Default.DoctorReport),
        Get("/jobs", "Lists jobs.", ApiJson.Default.IReadOnlyListJobInfo),
        Get("/jobs/{job}", "Returns a job with its recent runs and current progress.", ApiJson.Default.JobDetail),
        Get("/jobs/{job}/calendar", "Lists the past and scheduled runs of a job.", ApiJson.Default.JobCalendar) with { Query = Query(("from", "Start time. Default: one day ago."), ("to", "End time. Default: one week from now.")) },
        Pass("POST", "/jobs/{job}/run", "Runs a job now.") with { Answer = ApiJson.Default.JobRunAnswer },
        Act("POST", "/jobs/{job}/pause", "Pauses a job.", ApiJson.Default.JobPauseRequest),
        Act("POST", "/jobs/{job}/resume", "Resumes a job."),
        Act("POST", "/jobs/{job}/cancel", "Cancels the current run of a job."),
        Get("/schedulers", "Lists each node's scheduler and its jobs.", ApiJson.Default.IReadOnlyListSchedulerInfo),
        Act("POST", "/schedulers/{node}/start", "Starts a node's scheduler."),
        Act("POST", "/schedulers/{node}/stop", "Stops a node's scheduler.", ApiJson.Default.SchedulerStopRequest),
        Get("/calendars", "Lists calendars and the jobs that use them.", ApiJson.Default.IReadOnlyListCalendarInfo),
        Act("DELETE", "/calendars/{calendar}", "Deletes an unused calendar."),
        Get("/access", "Lists access grants for local accounts and client certificates.", ApiJson.Default.IReadOnlyListGrantInfo),
        Act("POST", "/access", "Grants access to a local account or client certificate.", ApiJson.Default.GrantRequest),
        Act("DELETE", "/access/{subject}", "Revokes an access grant."),
        Get("/audit", "Lists recent audit log entries from the cluster store.", ApiJson.Default.IReadOnlyListAuditEntry) with { Query = Query(("limit", "Number of entries, up to 200.")) },
        Get("/upgrade", "Returns each node's version and the next upgrade step.", ApiJson.Default.UpgradeStatus),
        Pass("POST", "/upgrade", "Performs a rolling upgrade to the installed version.") with { StreamAnswer = Lines, Query = Query(("node", "Upgrade only this node."), ("finish", "Set to true to switch to the newest record format. This prevents a downgrade.")) },
        Get("/authority", "Returns the certificate authority and the progress of its replacement.", ApiJson.Default.AuthorityStatus),
        Pass("POST", "/authority/replace", "Starts or resumes replacing the certificate authority, without downtime.") with { StreamAnswer = Lines },
        Pass("POST", "/profile/{profile}", "Changes the timing profile without downtime.") with { StreamAnswer = Lines },
        Pass("POST", "/tokens/join", "Creates a join token for a new node.") with { Body = ApiJson.Default.TokenRequest, Answer = ApiJson.Default.TokenResponse },
        Pass("GET", "/backup", "Downloads a backup of the cluster configuration.") with { StreamAnswer = "application/octet-stream" },
        Pass("POST", "/restore", "Restores the cluster configuration from a backup. Supports a dry run.") with { Body = ApiJson.Default.RestoreRequest, Answer = ApiJson.Default.RestoreResponse },
    ];

    private static Dictionary<string, string> Query(params (string Name, string Meaning)[] query) => query.ToDictionary(item => item.Name, item => item.Meaning);

    // Tokens of programs have /tokens here, so that those for joining are beside them.
    private static string RouteOfAgent(string path) => "/v1" + (path == "/tokens/join" ? "/tokens" : path);

    private Operation Get<T>(string path, string summary, JsonTypeInfo<T> answer) => Pass("GET", path, summary) with { Answer = answer };

    private Operation Act(string method, string path, string summary, JsonTypeInfo? body = null) => Pass(method, path, summary) with { Body = body, Answer = ApiJson.Default.Done };

    private Operation Pass(string method, string path, string summary) => new(method, path, AccessRules.Needed(method, RouteOfAgent(path)), summary, ForwardAsync);

    private async Task ForwardAsync(HttpContext http, Person person)
    {
        var path = RouteOfAgent(http.Request.Path.Value![ApiRoutes.Base.Length..]);
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), new Uri($"http://agent{path}{http.Request.QueryString}"));
        request.Headers.TryAddWithoutValidation(CallerText.Header, person.Caller);
        if (http.Request.ContentLength is > 0 || http.Request.Headers.ContainsKey("Transfer-Encoding"))
        {
            request.Content = new StreamContent(http.Request.Body);
            request.Content.Headers.TryAddWithoutValidation("Content-Type", http.Request.ContentType ?? Json);
        }

        using var answer = await agent.ForwardAsync(request, http.RequestAborted);
        http.Response.StatusCode = (int)answer.StatusCode;
        http.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
        await Copying.AtOnceAsync(await answer.Content.ReadAsStreamAsync(http.RequestAborted), http.Response.Body, http.RequestAborted);
    }
}
