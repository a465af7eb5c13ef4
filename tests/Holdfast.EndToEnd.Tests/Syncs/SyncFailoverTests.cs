using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Syncs.LabSync;

namespace Holdfast.EndToEnd.Tests.Syncs;

/// <summary>Syncs whose endpoints and sessions move between nodes.</summary>
[Collection(SharedByDisks.Name)]
[Tier(Tier.Lab), Area(Area.Sync)]
public sealed class SyncFailoverTests(ThreeNodesWithDisk lab) : IAsyncLifetime
{
    private const string Share = "/srv/files/synced";
    private const long LargeBytes = 48 << 20;

    private const string FileServer = """
        roles:
          server:
            possible-owners: [b, c]
            preferred-owners: [b]
            resources:
              disk: { type: disk, device: /dev/shared/orders, target: /srv/files, fence: lease }
        """;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task A_mirror_follows_its_role_through_a_move_and_a_power_off_and_resumes_mid_file()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await using var sync = new LabSync(lab, "follow");
        var copy = sync.Folder("branch");
        await lab.Cluster.ApplyAsync(a, FileServer);
        await lab.OnlineAsync("server", b);
        await b.ShellAsync($"mkdir -p {Share} {copy}; echo one >{Share}/first");
        await sync.ApplyAsync(
            $$"""
            rule: mirror
            source: office
            user: root
            bandwidth: 6M
            placement: { required: [a] }
            endpoints:
              office: { role: server, path: {{Share}} }
              branch: { node: a, path: {{copy}} }
            """
        );
        await sync.ArrivesAsync(a, $"{copy}/first", "one");

        await lab.Cluster.MoveAsync(a, "server", "c");
        Assert.DoesNotContain("/srv/files", await b.ShellAsync("cat /proc/mounts"), StringComparison.Ordinal);
        await c.ShellAsync($"echo two >{Share}/second");
        await sync.ArrivesAsync(a, $"{copy}/second", "two");

        await lab.RenewedAsync(c);
        await c.ShellAsync($"head -c {LargeBytes} /dev/urandom >/srv/files/large; sync /srv/files/large");
        var before = a.ReceivedBytes;
        await c.ShellAsync($"mv /srv/files/large {Share}; sync {Share}");
        await sync.UntilAsync(() => Task.FromResult(a.ReceivedBytes > before + (LargeBytes / 2)), "half has arrived");
        await c.PowerOffAsync();

        await Safety.CheckAsync(() =>
            sync.UntilAsync(() => Task.FromResult(File.Exists(Outside(a, $"{copy}/large"))), "the rest has arrived")
        );
        var idle = await sync.StatusAsync(
            status =>
                status.Text("state") == "idle"
                && Endpoint(status, "office").Text("node") == "b"
                && Sent(status) >= LargeBytes,
            "idle"
        );

        Assert.InRange(Sent(idle), LargeBytes, LargeBytes * 5 / 4); // Starting again would make it 3/2.
        await b.ShellAsync($"diff -r -x .holdfast {Share} {copy}");
        await sync.DisposeAsync();
        await b.ShellAsync($"rm -f {Share}/large"); // Other tests use this disk.
    }

    [ClusterFact]
    [Slow]
    public async Task A_session_fails_over_with_a_higher_epoch_keeps_its_totals_and_fails_back()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await using var sync = new LabSync(lab, "failback");
        var (left, right) = (sync.Folder("left"), sync.Folder("right"));
        await a.ShellAsync($"mkdir -p {left} {right}; echo left >{left}/plan; echo right >{right}/plan");
        await sync.ApplyAsync(
            $$"""
            rule: multi-way
            user: root
            placement: { preferred: [c, b] }
            failback: at-once
            endpoints:
              left: { node: a, path: {{left}} }
              right: { node: b, path: {{right}} }
            """
        );
        var first = await sync.StatusAsync(
            status => status.Text("state") == "idle" && status.GetProperty("totals").Number("conflicts") == 1,
            "the conflict is counted"
        );
        Assert.Equal("c", first.Text("node"));

        // A paused node's session still believes that it owns the sync when it wakes up.
        await c.PauseAsync();
        try
        {
            await a.ShellAsync($"echo meanwhile >{left}/note");
            await sync.ArrivesAsync(b, $"{right}/note", "meanwhile");
            var second = await sync.StatusAsync(
                status => status.Text("state") == "idle" && status.Text("node") == "b",
                "b runs the session"
            );
            Assert.True(EpochOf(second) > EpochOf(first));
            Assert.Equal(1, second.GetProperty("totals").Number("conflicts"));
        }
        finally
        {
            await c.ResumeAsync();
        }

        await sync.StatusAsync(
            status => status.Text("state") == "idle" && status.Text("node") == "c" && EpochOf(status) > EpochOf(first),
            "the session is back on c"
        );
        await b.ShellAsync($"echo afterwards >{right}/note");
        await sync.ArrivesAsync(a, $"{left}/note", "afterwards");
        var conflicts = await sync.QueryAsync("conflicts");
        Assert.True(conflicts.Number("total") == 1, conflicts.ToString());
    }

    private static long Sent(JsonElement status) => status.GetProperty("totals").Number("bytesTransferred");

    private static long EpochOf(JsonElement status) => long.Parse(status.Text("epoch"), CultureInfo.InvariantCulture);
}
