using System.Globalization;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Stores;

/// <summary>A voter whose disk is put back from an old image has acknowledged what it does not have any more.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class OldImageTests(ThreePatientNodes lab) : IClassFixture<ThreePatientNodes>, IAsyncLifetime
{
    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task It_makes_no_majority_with_one_that_was_away_and_nothing_acknowledged_is_forgotten()
    {
        var (old, other, away) = (lab["a"], lab["b"], lab["c"]);
        await SeeMarkedBeforeItsFirstLeaseAsync(away);
        await Cluster.ApplyAsync(old, Declarations.Sleeping("before"));
        await lab.OnlineAsync("before");
        await away.PowerOffAsync();
        await GoesOnAsync(old);
        await old.CopyStateDiskAsync();

        // What is acknowledged from here on, the one that is away does not know, and neither does the image.
        await Cluster.ApplyAsync(old, Declarations.Sleeping("since"));
        await GoesOnAsync(old);
        await other.PowerOffAsync();
        await old.PowerOffAsync();
        await old.PutStateDiskBackAsync();
        await away.PowerOnAsync();
        await old.PowerOnAsync();

        // The two of them could elect a leader, and would not know of the role.
        await lab.UntilSafeAsync(() => TellsAsync(old, "node.copy-unproven"), "a says that nobody can tell whether its copy is old");
        await lab.UntilAsync(() => away.Find(ProductProcess.Etcd).Count == 1, "c, which a followed to its end, votes");
        Assert.Empty(old.Find(ProductProcess.Etcd));

        // The store is back before a can ask again. Its new lease must not unsay the mark that it had, and a change of the timing, which restarts each member, must not start this one.
        await old.ShellAsync("nft 'add table inet unasked; add chain inet unasked out { type filter hook output priority 0; }; add rule inet unasked out tcp dport 7443 reject with tcp reset'");
        var incarnations = await ToldAsync(old, "lease.registered");
        await other.PowerOnAsync();
        await lab.UntilAsync(async () => await ToldAsync(old, "lease.registered") > incarnations, "a has a lease through the members of the others");
        var answer = await away.ShellAsync($"curl -sk -X POST --cert /var/lib/holdfast/*/node.crt --key /var/lib/holdfast/*/node.key https://{old.Address}:7443/v1/peer/store-profile/wan");
        Assert.Contains("does not vote yet", answer, StringComparison.Ordinal);
        Assert.Empty(old.Find(ProductProcess.Etcd));

        await old.ShellAsync("nft delete table inet unasked");
        await lab.UntilSafeAsync(() => TellsAsync(old, "node.copy-discarded"), "the old copy is discarded");
        await lab.AllUpAsync();
        Assert.Equal("since", (await Cluster.RoleAsync(old, "since")).Text("name"));
        await lab.OnlineAsync("since");
        await lab.UntilAsync(() => TellsAsync(old, "node.votes"), "the member of a has learned everything and votes");
        await away.PowerOffAsync();
        await Cluster.ApplyAsync(other, Declarations.Sleeping("votes")); // With the one that joined again as the other half of the majority.
        await lab.OnlineAsync("votes", asked: other);
    }

    /// <summary>Else a power cut between its first mark and its next renewal leaves nobody who has followed it.</summary>
    private async Task SeeMarkedBeforeItsFirstLeaseAsync(LabHost host)
    {
        var born = await host.ShellAsync("stat -c %w /var/lib/holdfast/etcd/holdfast-mark");
        var events = await Cluster.QueryAsync(host, "events", "--node", host.Name, "--limit", "200");
        var registered = events.EnumerateArray().Where(told => told.Text("kind") == "lease.registered").Min(told => told.GetProperty("at").GetDateTimeOffset());
        Assert.InRange(DateTimeOffset.Parse(born, CultureInfo.InvariantCulture), DateTimeOffset.UnixEpoch, registered);
    }

    private async Task GoesOnAsync(LabHost host)
    {
        const int Marks = 4;
        var before = await MarkAsync(host);
        await lab.UntilAsync(async () => await MarkAsync(host) > before + Marks, $"the copy of {host.Name} goes on");
    }

    private static async Task<long> MarkAsync(LabHost host)
    {
        var said = await host.RunAsync(["cat", "/run/holdfast/mark"], ClusterFixture.Limit);
        return said.ExitCode == 0 ? long.Parse(said.Output.Trim(), CultureInfo.InvariantCulture) : 0;
    }

    private async Task<bool> TellsAsync(LabHost host, string kind) => await ToldAsync(host, kind) > 0;

    private async Task<int> ToldAsync(LabHost host, string kind) =>
        (await Cluster.TryQueryAsync(host, "events", "--node", host.Name, "--limit", "200"))?.EnumerateArray().Count(told => told.Text("kind") == kind) ?? 0;
}
