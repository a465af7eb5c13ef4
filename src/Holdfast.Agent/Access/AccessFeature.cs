using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Access;

/// <summary>Manages access grants and serves the audit log.</summary>
internal sealed class AccessFeature : IAgentFeature
{
    private readonly NodeContext _node;
    private readonly OperationsFeature _operations;

    public AccessFeature(NodeContext node, OperationsFeature operations)
    {
        (_node, _operations) = (node, operations);
        Trail = new(() => node.Local, node.Journal, node.Time);
        Refusals = new(node.Local, Trail, node.Time);
    }

    public AuditTrail Trail { get; }

    public RefusalLog Refusals { get; }

    public void AddLoops(NodeLoops loops) => loops.Add("audit of refused requests", Refusals.RunAsync);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(DocumentApi.Audit, RecordAsync);
        routes.Map(DocumentApi.AuditRefusal, CountAsync);
        routes.Map(AccessApi.List, List);
        routes.Map(AccessApi.Grant, GrantAsync);
        routes.Map(AccessApi.Revoke, RevokeAsync);
        routes.Map(AccessApi.ListAudit, ListAuditAsync);
    }

    private async Task<string> RecordAsync(HttpContext http, DocumentAudit entry)
    {
        await Trail.RecordAsync(entry);
        return "The entry was recorded.";
    }

    private Task<string> CountAsync(HttpContext http, DocumentAudit refusal)
    {
        Refusals.Add(refusal);
        return Task.FromResult("The refusal was counted.");
    }

    private IReadOnlyList<GrantInfo> List(HttpContext http) =>
        [
            .. _operations
                .Cluster.Situation()
                .View.Access.Grants.Select(grant => new GrantInfo(grant.Subject, grant.Level, grant.Label)),
        ];

    private async Task<string> GrantAsync(HttpContext http, GrantRequest request)
    {
        var grant = new AccessGrant(request.Subject, request.Level, request.Label);
        await _operations.Cluster.UpdateAccessAsync(record => record.With(grant), http.RequestAborted);
        return $"{request.Subject} now has {request.Level.ToString().ToLowerInvariant()} access on every node.";
    }

    private async Task<string> RevokeAsync(HttpContext http)
    {
        var subject = Part(http, "subject");
        await _operations.Cluster.UpdateAccessAsync(record => record.Without(subject), http.RequestAborted);
        return $"Revoked access for {subject}.";
    }

    private async Task<IReadOnlyList<AuditEntry>> ListAuditAsync(HttpContext http) =>
        [
            .. (await AuditTrail.LastAsync(_node.Local, http.Limit(50, AuditTrail.Kept), http.RequestAborted)).Select(
                record => new AuditEntry(record.At, record.Who, record.From, record.Node, record.What, record.Outcome)
            ),
        ];
}
