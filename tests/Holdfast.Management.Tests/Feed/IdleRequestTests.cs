using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Feed;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Tests.Reports;
using Holdfast.Management.Tests.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.Tests.Feed;

/// <summary>Runs the service's rules one at a time against a real agent, on a clock that only the test moves.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class IdleRequestTests(DevService dev) : IClassFixture<DevService>
{
    private static readonly DeclarationSchema Schema = new((_, _) => []);

    private readonly ConcurrentQueue<string> _requests = [];

    [Fact]
    public async Task An_idle_service_makes_the_same_requests_with_many_items_as_with_none()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "idle");
        var node = (await dev.Admin.GetAsync("nodes"))[0].Text("name")!;
        var withNone = await IdleAsync(node, jobs: 0);
        var items = Enumerable
            .Range(0, 60)
            .Select(number => Directory.CreateDirectory(Path.Join(vault.Folder, $"d{number}")).FullName)
            .Select(path => $"{{ directory: {path}, node: '{node}' }}");
        await dev.DeclareAsync(
            $"""
            kind: Policy
            name: idle
            user: {Environment.UserName}
            items: [{string.Join(", ", items)}]
            vaults: [idle]
            schedule: 0 {TimeProvider.System.GetUtcNow().AddHours(12).Hour} * * *
            rpo: 2d
            """
        );

        var withMany = await IdleAsync(node, jobs: 60);

        Assert.Contains(withNone, request => request.StartsWith("GET /v1/calendars", StringComparison.Ordinal));
        Assert.Equal(string.Join('\n', withNone), string.Join('\n', withMany));
    }

    /// <summary>Lets a new service settle, and counts the requests of the next ten minutes by route.</summary>
    private async Task<List<string>> IdleAsync(string node, int jobs)
    {
        using var folder = new TempDirectory();
        using var stop = new CancellationTokenSource();
        var socket = Path.Join(folder.Path, "agent.sock");
        await using var proxy = await RecordAsync(socket);
        using var agent = new AgentLink(socket);
        var options = new ManagementOptions
        {
            StateDirectory = folder.Path,
            RunDirectory = folder.Path,
            Epoch = new Epoch(1, 1),
            Node = node,
        };
        var (documents, clock) = (new Documents(agent, options.Epoch), new ManualClock());
        await documents.LoadAsync(default);
        await using var parts = new ServiceParts(
            options,
            Schema,
            agent,
            documents,
            "test",
            new(clock),
            NullLoggerFactory.Instance
        );
        var (follower, repository, alerts) = parts.Core;
        await repository.OpenAsync(default);
        var alerting = alerts.RunAsync(stop.Token);
        var view = await ReadViewAsync(jobs);
        var schedule = parts.Rules.Select(rule => (Due: rule.FirstDelay, Inputs: rule.Inputs())).ToArray();

        await RunUntilAsync(TimeSpan.FromMinutes(10));
        _requests.Clear();
        await RunUntilAsync(TimeSpan.FromMinutes(20));

        await stop.CancelAsync();
        await alerting;
        return [.. _requests.CountBy(request => request).Select(one => $"{one.Key}: {one.Value}").Order()];

        async Task RunUntilAsync(TimeSpan end)
        {
            for (; clock.Elapsed < end; clock.Elapsed += TimeSpan.FromSeconds(1))
            {
                follower.Publish(view);
                foreach (var (index, rule) in parts.Rules.Index())
                {
                    var inputs = rule.Inputs();
                    if (clock.Elapsed < schedule[index].Due && Equals(inputs, schedule[index].Inputs))
                        continue;
                    var pause = await rule.RunAsync(stop.Token);
                    schedule[index] = (clock.Elapsed + (pause < Rule.Refresh ? pause : Rule.Refresh), inputs);
                }

                // The first probe runs in the background, and its result is an input.
                if (clock.Elapsed == TimeSpan.Zero)
                    await Wait.AssertAsync(() => Assert.Matches("vault_reachable{.*} 1", parts.Metrics.Write()));
            }
        }
    }

    private async Task<FeedView> ReadViewAsync(int jobs)
    {
        using var agent = new AgentLink(Path.Join(dev.State, "agent.sock"));
        return await Wait.ForValueAsync(
            async () => FeedView.Of(await agent.FollowAsync(FeedApi.Follow, default).FirstAsync(), new(Schema)),
            read => read.Jobs.Count >= jobs && read.Status.Roles.All(role => role.State == "online"),
            "every job to be online"
        );
    }

    /// <summary>Serves the real agent, but drops changes of documents, which belong to the real service.</summary>
    private async Task<WebApplication> RecordAsync(string socket)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.ListenUnixSocket(socket));
        var proxy = builder.Build();
        proxy.Run(async http =>
        {
            var (method, path) = (http.Request.Method, http.Request.Path.Value!);
            using var reader = new StreamReader(http.Request.Body);
            var body = await reader.ReadToEndAsync();

            // Probes are not awaited, so their number depends on real time. Each vault has its own.
            if (!path.EndsWith("/look", StringComparison.Ordinal) || KindOf(body) != LookKind.Probe)
                _requests.Enqueue($"{method} {path}");
            if (method == HttpMethods.Put)
            {
                await http.Response.WriteAsync("""{ "revision": 1 }""");
                return;
            }

            using var agent = dev.OnSocket("agent.sock");
            using var request = new HttpRequestMessage(new(method), $"{path}{http.Request.QueryString}");
            request.Content = body.Length == 0 ? null : new StringContent(body, null, "application/json");
            using var answer = await agent.SendAsync(request);
            http.Response.StatusCode = (int)answer.StatusCode;
            await answer.Content.CopyToAsync(http.Response.Body);
        });
        await proxy.StartAsync();
        return proxy;

        static LookKind KindOf(string body) => JsonSerializer.Deserialize(body, ContractJson.Of<LookRequest>())!.Kind;
    }
}
