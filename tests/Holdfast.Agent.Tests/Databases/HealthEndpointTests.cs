using System.Net;
using Holdfast.Agent.Databases;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class HealthEndpointTests
{
    private static readonly string[] Paths =
    [
        "/primary",
        "/replica",
        "/replica?lag=1kB",
        "/read-only",
        "/sync",
        "/async",
        "/health",
    ];

    [Fact]
    public async Task Each_state_passes_only_its_own_checks_with_every_method()
    {
        var member = new MemberHealth(null, false, null);
        await using var server = await HealthServer.StartAsync(IPAddress.Loopback, 0, () => member, default);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new(server.Urls.Single()),
        };
        var standby = Report(MemberState.Standby) with { ReplayLsn = 1000, AdmitsClients = true };
        (MemberHealth Member, string Passing)[] cases =
        [
            (member, ""),
            (new(Report(MemberState.Standby), true, 1000), "/health"),
            (new(Report(MemberState.Cloning), false, 1000), ""),
            (new(Report(MemberState.Primary), false, 1000), "/health"),
            (
                new(Report(MemberState.Primary) with { AdmitsClients = true }, false, 1000),
                "/primary /read-only /health"
            ),
            (new(standby, true, 2024), "/replica /replica?lag=1kB /read-only /sync /health"),
            (new(standby, false, 2025), "/replica /read-only /async /health"),
            (new(standby, false, null), "/replica /read-only /async /health"),
        ];

        foreach (var method in (HttpMethod[])[HttpMethod.Get, HttpMethod.Head, HttpMethod.Options])
        {
            foreach (var (state, passing) in cases)
            {
                member = state;
                foreach (var path in Paths)
                    Assert.Equal(
                        (path, passing.Split(' ').Contains(path) ? 200 : 503),
                        (path, await AskAsync(method, path))
                    );
            }
        }

        Assert.Equal(400, await AskAsync(HttpMethod.Get, "/replica?lag=soon"));
        Assert.Equal(404, await AskAsync(HttpMethod.Get, "/config"));
        Assert.Equal(405, await AskAsync(HttpMethod.Post, "/primary"));

        async Task<int> AskAsync(HttpMethod method, string path)
        {
            using var response = await http.SendAsync(new(method, path));
            return (int)response.StatusCode;
        }
    }

    private static MemberReport Report(MemberState state) =>
        new()
        {
            Incarnation = 1,
            State = state,
            At = default,
        };
}
