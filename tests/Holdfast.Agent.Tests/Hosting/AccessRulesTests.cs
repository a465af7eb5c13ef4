using Holdfast.Agent.Access;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Tests.Hosting;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class AccessRulesTests
{
    [Theory]
    [InlineData("GET", "/v1/roles", AccessLevel.Viewer)]
    [InlineData("POST", "/v1/roles/{role}/move", AccessLevel.Operator)]
    [InlineData("POST", "/v1/nodes/{node}/drain", AccessLevel.Operator)]
    [InlineData("POST", "/v1/nodes/{node}/evict", AccessLevel.Admin)]
    [InlineData("POST", "/v1/nodes/{node}/confirm-down", AccessLevel.Admin)]
    [InlineData("POST", "/v1/apply", AccessLevel.Admin)]
    [InlineData("POST", "/v1/roles/{role}/resources", AccessLevel.Admin)]
    [InlineData("DELETE", "/v1/roles/{role}", AccessLevel.Admin)]
    [InlineData("POST", "/v1/tokens", AccessLevel.Admin)]
    [InlineData("POST", "/v1/access", AccessLevel.Admin)]
    [InlineData("POST", "/v1/schedulers/{node}/stop", AccessLevel.Operator)]
    [InlineData("GET", "/v1/jobs/{job}/calendar", AccessLevel.Viewer)]
    [InlineData("DELETE", "/v1/calendars/{calendar}", AccessLevel.Admin)]
    [InlineData("GET", "/v1/nodes/{node}/settings", AccessLevel.Viewer)]
    [InlineData("PUT", "/v1/nodes/{node}/settings", AccessLevel.Admin)]
    [InlineData("POST", "/v1/something-new", AccessLevel.Admin)]
    [InlineData("GET", "/v1/management/documents", AccessLevel.Admin)]
    [InlineData("GET", "/v1/management/secrets/{name}", AccessLevel.Admin)]
    [InlineData("POST", "/v1/management/service/api/v1/restores", AccessLevel.Viewer)]
    [InlineData("POST", "/v1/management/service-other", AccessLevel.Admin)]
    [InlineData("GET", "/v1/backup", AccessLevel.Admin)]
    [InlineData("DELETE", "/v1/cluster/maintenance", AccessLevel.Operator)]
    public void A_change_needs_an_administrator_unless_its_contract_allows_operators(
        string method,
        string path,
        AccessLevel needed
    ) => Assert.Equal(needed, AccessRules.Needed(Request(method, path), ContractOf(method, path)));

    [Theory]
    [InlineData("POST", "/v1/nodes/{node}/evict", false, true)]
    [InlineData("POST", "/v1/nodes/{node}/evict", true, true)] // It has no dry run, so the parameter hides nothing.
    [InlineData("POST", "/v1/apply", false, true)]
    [InlineData("POST", "/v1/apply", true, false)]
    [InlineData("PUT", "/v1/nodes/{node}/settings", false, true)]
    [InlineData("GET", "/v1/backup", false, true)]
    [InlineData("GET", "/v1/roles", false, false)]
    [InlineData("POST", "/v1/nodes/{node}/look", false, false)]
    [InlineData("POST", "/v1/nodes/{node}/test", false, false)]
    [InlineData("PUT", "/v1/management/documents/{name}", false, false)]
    [InlineData("POST", "/v1/management/service/api/v1/restores", false, false)]
    [InlineData("POST", "/v1/peer/renew", false, false)]
    [InlineData("POST", "/v1/something-new", true, true)]
    public void The_audit_log_records_changes(string method, string path, bool dryRun, bool isAudited)
    {
        var request = Request(method, path);
        request.QueryString = new(dryRun ? "?dryRun=true" : "");

        Assert.Equal(isAudited, AccessRules.IsAudited(request, ContractOf(method, path)));
    }

    [Fact]
    public void No_viewer_can_change_anything_through_the_node_api() =>
        Assert.DoesNotContain(NodeContracts, contract => contract is { Changes: true, Level: < AccessLevel.Operator });

    private static IEnumerable<Contract> NodeContracts =>
        ContractCatalog.All.Where(contract => contract.Servers.HasFlag(ApiServers.NodeSocket));

    private static Contract? ContractOf(string method, string path) =>
        NodeContracts.SingleOrDefault(contract => contract.Method == method && "/v1" + contract.Path == path);

    private static HttpRequest Request(string method, string path) =>
        new DefaultHttpContext { Request = { Method = method, Path = path } }.Request;
}
