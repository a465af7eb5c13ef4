using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Access;

/// <summary>What a request to the node API needs. A change without a contract needs an administrator.</summary>
internal static class AccessRules
{
    public static AccessLevel Needed(HttpRequest request, Contract? contract) =>
        contract?.Level ?? (IsRead(request) || IsForManagement(request) ? AccessLevel.Viewer : AccessLevel.Admin);

    /// <summary>Requests between nodes follow from a user's request, which was recorded where it arrived.</summary>
    public static bool IsAudited(HttpRequest request, Contract? contract) =>
        contract is null
            ? !IsRead(request) && !IsForManagement(request) && !request.Path.StartsWithSegments("/v1/peer")
            : contract.IsAudited && !IsDryRun(request, contract);

    private static bool IsRead(HttpRequest request) => request.Method is "GET" or "HEAD";

    // The management service authorizes and audits these itself.
    private static bool IsForManagement(HttpRequest request) =>
        request.Path.StartsWithSegments(ManagementRole.ProxyPath);

    private static bool IsDryRun(HttpRequest request, Contract contract) =>
        contract.Query.Any(parameter => parameter.Name == "dryRun") && Booleans.Parse(request.Query["dryRun"]) is true;
}
