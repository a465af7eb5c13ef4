using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Syncs.LabSync;

namespace Holdfast.EndToEnd.Tests.Syncs;

[Slow]
[Tier(Tier.Lab), Area(Area.Sync)]
public sealed class SyncClientTests(OneNodeAndSpares lab) : IClassFixture<OneNodeAndSpares>
{
    [ClusterFact]
    public async Task A_client_machine_catches_up_in_both_directions_after_it_was_away()
    {
        var (server, laptop) = (lab["a"], lab.Spare);
        var token = await lab.Cluster.TokenAsync(server);
        await lab.Cluster.CommandAsync(
            laptop,
            ["node", "join", "--client", "--token", token, "--address", laptop.Address, "--node", laptop.Name]
        );
        await using var sync = new LabSync(lab, "home");
        var (office, home) = (sync.Folder("office"), sync.Folder("laptop"));
        await laptop.ShellAsync($"mkdir -p {office} {home}; echo one >{home}/letter");
        await sync.ApplyAsync(
            $$"""
            rule: multi-way
            user: root
            endpoints:
              office: { node: a, path: {{office}} }
              laptop: { node: {{laptop.Name}}, path: {{home}} }
            """
        );
        await sync.ArrivesAsync(server, $"{office}/letter", "one");

        await laptop.PullCableAsync();
        await laptop.ShellAsync($"echo two >{home}/letter");
        await server.ShellAsync($"echo news >{office}/memo");
        // The status may still be the one from the start, which waits for all endpoints.
        var waiting = await sync.StatusAsync(
            status =>
                status.Text("state") == "waiting" && status.Text("reason").Contains("laptop", StringComparison.Ordinal),
            "the sync waits for the laptop"
        );
        Assert.Equal("client", Endpoint(waiting, "laptop").Text("kind"));

        await laptop.PlugCableAsync();
        await sync.ArrivesAsync(server, $"{office}/letter", "two");
        await sync.ArrivesAsync(laptop, $"{home}/memo", "news");
    }
}
