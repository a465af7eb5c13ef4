using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>A shared volume, and a role that appends to an open file on it and exits at the first I/O error.</summary>
internal sealed class VolumeWorkload(ClusterFixture lab) : Workload(lab, "journal")
{
    private const string Journal = $"{LabVolume.Path}/journal";

    public override async Task StartAsync()
    {
        await new LabVolume(Lab).CreateAsync();
        await Lab.Cluster.ApplyAsync(
            Lab["a"],
            $$"""
            roles:
              journal:
                preferred-owners: [b]
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  writer: { type: process, user: root, command: [perl, /opt/services/journal.pl, {{Journal}}, {{Log}}] }
            """
        );
    }

    public override async Task VerifyAsync()
    {
        await Lab.Cluster.CommandAsync(Lab["a"], "role", "stop", "journal", "--wait");
        foreach (var host in Lab.Cluster.Hosts)
        {
            await Lab.UntilAsync(() => LabVolume.IsMountedAsync(host), $"{host.Name} mounts the volume");
            RequireAcknowledgedIn(await host.ShellAsync($"cat {Journal}"), $"The volume on {host.Name}");
            Assert.DoesNotMatch(
                "(write|fsync|journal): ",
                await host.ShellAsync("cat /var/lib/holdfast/log/journal.* 2>/dev/null || true")
            );
        }
    }
}
