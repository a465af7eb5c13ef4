using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <content>The snapshot that is used when none is named.</content>
public sealed partial class VolumeRecoveryTests
{
    [ClusterFact]
    [Slow]
    public async Task A_recovery_asks_about_a_suspect_snapshot_and_latest_then_skips_the_abandoned_one()
    {
        const string Files = $"for n in $(seq 30); do head -c 200000 $source >{Data}/$n; done";
        const string BackUp = "holdfast job run nightly --wait";
        var (a, c) = (lab["a"], lab["c"]);
        await CreateDiskRoleAsync();
        await a.ShellAsync($"rm {Data}/large; source=/dev/zero; {Files}; {BackUp}; {BackUp}");
        var good = await a.ShellAsync(Checksums);
        await a.ShellAsync($"source=/dev/urandom; {Files}; {BackUp}");

        var refusal = await Cluster.RefusedAsync(c, 4, "recover.blocked", [.. Recover, "--yes"]);
        await Cluster.CommandAsync(a, "job", "pause", "nightly");
        await Cluster.CommandAsync(c, [.. Recover, "--yes", "--suspect", "last-good"]);

        Assert.Contains("--suspect last-good", refusal);
        Assert.Equal(good, await a.ShellAsync(Checksums));
        var restored = await c.ShellAsync($"holdfast restore latest:{Data} --target /opt/beats/latest {Vault} 2>&1");
        Assert.Contains("a recovery has gone back to before it", restored);
        await a.ShellAsync($"cmp /opt/beats/latest/30 {Data}/30 && rm -r /opt/beats/latest");
    }
}
