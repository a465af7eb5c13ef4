using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Access;

/// <summary>Manages access grants and serves the audit log.</summary>
internal sealed class AccessFeature(NodeContext node, OperationsFeature operations) : IAgentFeature
{
    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(AccessApi.List, List);
        routes.Map(AccessApi.Grant, GrantAsync);
        routes.Map(AccessApi.Revoke, RevokeAsync);
        routes.Map(AccessApi.ListAudit, ListAuditAsync);
    }

    private IReadOnlyList<GrantInfo> List(HttpContext http) =>
        [
            .. operations
                .Cluster.Situation()
                .View.Access.Grants.Select(grant => new GrantInfo(grant.Subject, grant.Level, grant.Label)),
        ];

    private async Task<string> GrantAsync(HttpContext http, GrantRequest request)
    {
        var grant = new AccessGrant(request.Subject, request.Level, request.Label);
        await operations.Cluster.UpdateAccessAsync(record => record.With(grant), http.RequestAborted);
        return $"{request.Subject} now has {request.Level.ToString().ToLowerInvariant()} access on every node.";
    }

    private async Task<string> RevokeAsync(HttpContext http)
    {
        var subject = Part(http, "subject");
        await operations.Cluster.UpdateAccessAsync(record => record.Without(subject), http.RequestAborted);
        return $"Revoked access for {subject}.";
    }

    private async Task<IReadOnlyList<AuditEntry>> ListAuditAsync(HttpContext http) =>
        [
            .. (await AuditTrail.LastAsync(node.Local, http.Limit(50, AuditTrail.Kept), http.RequestAborted)).Select(
                record => new AuditEntry(record.At, record.Who, record.From, record.Node, record.What, record.Outcome)
            ),
        ];
}
