using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Volumes;

public sealed class XfsFactAttribute() : TypeFactAttribute([("/usr/sbin/mkfs.xfs", "xfsprogs")]);

/// <summary>A cluster of one member, a host s that belongs to none, and a disk that is large enough for XFS.</summary>
public sealed class SpareWithDisk() : ClusterFixture(["a"], spares: ["s"], profile: "wan")
{
    protected override Task PrepareAsync() => Lab.AddSharedDiskAsync("orders", 320 << 20);
}

[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class SingleNodeVolumeTests(SpareWithDisk lab) : IClassFixture<SpareWithDisk>
{
    [XfsFact]
    public async Task One_file_creates_and_deletes_an_XFS_volume_and_its_dependent_on_the_embedded_store()
    {
        var host = lab.Spare;
        await LabVolume.FormatAsXfsAsync(host);
        await host.ShellAsync("holdfast cluster create solo --single-node --no-management");
        var file = await host.WriteAsync(
            $$"""
            {{LabVolume.Declaration(owners: "")}}
              writer:
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  writer: { type: process, user: root, command: [perl, /opt/services/journal.pl, {{LabVolume.Path}}/journal, /opt/beats/acknowledged] }
            """
        );

        await lab.Cluster.CommandAsync(host, "apply", "-f", file, "--wait");
        await lab.UntilAsync(() => lab.Lines("acknowledged").Count >= 5, "the role writes");
        await lab.Cluster.CommandAsync(host, "delete", "-f", file, "--yes");
        await lab.UntilAsync(async () => (await lab.Cluster.RolesAsync(host)).Count == 0, "both roles are gone");

        Assert.False(await LabVolume.IsMountedAsync(host));
        Assert.Equal("", await host.ShellAsync($"ls -A {LabVolume.Path}"));
        Assert.DoesNotMatch("write|fsync|journal", await host.ShellAsync("cat /var/lib/holdfast/log/writer.*"));
        var kept = await host.ShellAsync(
            $"mount -t xfs {LabVolume.Device} {LabVolume.Path}; cat {LabVolume.Path}/journal"
        );
        Assert.Empty(lab.Lines("acknowledged").Except(kept.Split('\n')));
    }
}
