using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Three members with the default profile and a shared disk.</summary>
public sealed class ThreeStandardNodes() : ClusterFixture(["a", "b", "c"], profile: "standard")
{
    /// <inheritdoc/>
    protected override async Task PrepareAsync() => await Lab.AddSharedDiskAsync("data", 64 << 20);
}

/// <summary>How nodes go down: in order, or by a reset.</summary>
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class ShutdownTests(ThreeStandardNodes lab) : IClassFixture<ThreeStandardNodes>, IAsyncLifetime
{
    // Only a clean stop runs the offline command.
    private const string Logged = """
        roles:
          logged:
            possible-owners: [c]
            resources:
              service:
                type: script
                user: nobody
                online: [/bin/sh, -c, echo start >>/opt/beats/log]
                offline: [/bin/sh, -c, echo stop >>/opt/beats/log]
        """;

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_stopped_cluster_keeps_its_roles_offline_until_it_is_started()
    {
        await Cluster.ApplyAsync(lab["a"], Logged);
        await lab.OnlineAsync("logged");

        await Cluster.CommandAsync(lab["a"], "cluster", "stop");

        Assert.True((await Cluster.SeeAsync(lab["a"], "cluster")).GetProperty("stopped").GetBoolean());
        await Cluster.RefusedAsync(lab["a"], 4, "cluster.stopped", "role", "start", "logged");
        Assert.Equal(["start", "stop"], lab.Lines("log"));
        await Cluster.CommandAsync(lab["b"], "cluster", "start", "--wait");
        Assert.Equal(["start", "stop", "start"], lab.Lines("log"));
    }

    [ClusterFact]
    public async Task A_role_stops_cleanly_when_its_only_owner_or_the_quorum_shuts_down()
    {
        await Cluster.ApplyAsync(lab["a"], Logged);
        await lab.OnlineAsync("logged");

        await lab["c"].StopProductAsync();
        Assert.Equal(["start", "stop"], lab.Lines("log"));
        lab["c"].StartProduct();
        await lab.UntilAsync(() => lab.Lines("log").Count == 3, "the role starts again");

        await lab["a"].StopProductAsync();
        Assert.Equal(3, lab.Lines("log").Count);
        await lab["b"].StopProductAsync();
        Assert.Equal(["start", "stop", "start", "stop"], lab.Lines("log"));

        lab["a"].StartProduct();
        lab["b"].StartProduct();
        await lab.UntilAsync(() => lab.Lines("log").Count == 5, "the role starts when the quorum is back");
    }

    [ClusterFact]
    public async Task A_disk_that_hangs_past_the_lease_resets_its_owner_which_then_reports_why()
    {
        const string Stored = """
            roles:
              stored:
                preferred-owners: [b]
                resources:
                  disk: { type: disk, device: /dev/shared/data, target: /srv/data, fence: lease }
            """;
        await Cluster.ApplyAsync(lab["a"], Stored);
        var owner = await lab.OnlineAsync("stored");

        owner.StallSharedDisks();
        await owner.PullCableAsync();
        await lab.UntilAsync(() => owner is { Resets: 1, IsOn: true }, "the owner resets itself");
        await owner.PlugCableAsync();
        await lab.AllUpAsync();

        const string Cause = "stored/disk could still write";
        Assert.Contains(Cause, await Cluster.CommandAsync(owner, "events", "--json"), StringComparison.Ordinal);
        Assert.Contains(
            Cause,
            (await Cluster.TryCommandAsync(owner, "doctor", "--json")).Output,
            StringComparison.Ordinal
        );
    }
}
