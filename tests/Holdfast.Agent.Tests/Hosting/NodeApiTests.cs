using System.Net;
using System.Text;
using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Hosting;
using Holdfast.Agent.Local;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Hosting;

/// <summary>The real features behind a real socket, on an empty embedded store and without their loops.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class NodeApiTests : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _folder = new("holdfast-api-");
    private readonly EventJournal _journal;
    private readonly NodeRuntime _runtime;
    private readonly WebApplication _app;
    private readonly HttpClient _http;
    private bool _isMember = true;

    public NodeApiTests()
    {
        var options = new AgentOptions { StateDirectory = _folder.Path, RunDirectory = _folder.Path };
        var identity = new NodeIdentity
        {
            ClusterId = "1",
            ClusterName = "shop",
            Node = "a",
            Address = "127.0.0.1",
            Store = StoreKind.Embedded,
            Voter = true,
            Voters = [],
            Profile = "standard",
        };
        _journal = new(
            Path.Combine(_folder.Path, "events.jsonl"),
            NodeClock.Instance,
            TimeProvider.System,
            NullLogger<EventJournal>.Instance
        );
        var node = new NodeContext(
            new LocalNode(identity, options),
            options,
            new FakeLeash(),
            _journal,
            new(_folder.Path, TimeProvider.System, NullLogger.Instance),
            NodeClock.Instance,
            new ClusterClock(TimeProvider.System, NodeClock.Instance),
            NullLoggerFactory.Instance
        );
        _runtime = new NodeRuntime(node, endAgent: () => { });

        var builder = AgentHost.Builder(NullLoggerFactory.Instance);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(options.AgentSocket));
        _app = builder.Build();
        new NodeDispatcher(new NodeRoutes(() => { }), () => _isMember ? _runtime.Routes : null).MapSocket(_app);
        _http = new(UnixHttp.HandlerFor(options.AgentSocket));
    }

    public Task InitializeAsync()
    {
        _journal.Load();
        return _app.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        await _runtime.DisposeAsync();
        await _journal.DisposeAsync();
        _folder.Dispose();
    }

    public void Dispose() => _http.Dispose();

    [Fact]
    public void A_feature_handles_every_contract_except_those_that_create_or_join_a_cluster()
    {
        var unhandled = ContractCatalog.All.Where(contract =>
            (contract.Servers & ApiServers.Node) != 0 && _runtime.Routes.Find(contract) is null
        );

        Assert.Equal(["POST /cluster", "POST /join"], unhandled.Select(contract => contract.ToString()).Order());
    }

    [Fact]
    public async Task A_suspended_node_refuses_changes_but_still_describes_itself()
    {
        _runtime.Node.Condition.Suspend("its store is being moved");

        await AssertAsync(RoleApi.Stop.At("web").ToRequest(), HttpStatusCode.ServiceUnavailable, "node.suspended");
        await AssertAsync(AgentApi.Get.ToRequest(), HttpStatusCode.OK, "shop");
        await AssertAsync(EventApi.List.ToRequest(), HttpStatusCode.OK, "[");
    }

    [Fact]
    public async Task A_machine_without_a_cluster_says_so_in_the_form_that_the_client_expects()
    {
        _isMember = false;

        await AssertAsync(RoleApi.List.ToRequest(), HttpStatusCode.Conflict, "node.unconfigured");
        await AssertAsync(UpgradeApi.Run.ToRequest(), HttpStatusCode.OK, "node.unconfigured");
    }

    [Theory]
    [InlineData("roles/web/stop?dryRun=true", "", "dryRun")]
    [InlineData("roles/web/stop", """{"force":true}""", "force")]
    [InlineData("roles/web/move", """{"too":"b"}""", "too")]
    [InlineData("restore", """{"dry":true}""", "dry")]
    public async Task A_change_with_a_parameter_or_field_that_its_contract_lacks_is_refused(
        string target,
        string body,
        string named
    )
    {
        var request = new HttpRequestMessage(HttpMethod.Post, $"http://agent/v1/{target}")
        {
            Content = new StringContent(body, Encoding.UTF8, "application/json"),
        };

        Assert.Contains(
            named,
            await AssertAsync(request, HttpStatusCode.BadRequest, "request.invalid"),
            StringComparison.Ordinal
        );
    }

    private async Task<string> AssertAsync(HttpRequestMessage request, HttpStatusCode status, string text)
    {
        using var response = await _http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        Assert.Contains(text, body, StringComparison.Ordinal);
        Assert.Equal(status, response.StatusCode);
        return body;
    }
}
