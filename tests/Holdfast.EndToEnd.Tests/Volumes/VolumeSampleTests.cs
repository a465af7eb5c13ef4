using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Volumes;

public sealed class DhcpFactAttribute()
    : TypeFactAttribute([
        ("/usr/sbin/dnsmasq", "dnsmasq-base"),
        ("/usr/bin/busybox", "busybox-static"),
        ("/usr/bin/dig", "bind9-dnsutils"),
    ]);

/// <summary>The samples that use a shared volume, with only their addresses and names changed for the lab.</summary>
[Collection(SharedByVolumes.Name)]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VolumeSampleTests(ThreeNodesWithDiskAndStandbys lab) : IAsyncLifetime
{
    private readonly LabVolume _volume = new(lab);

    private LabCluster Cluster => lab.Cluster;

    private LabHost Client => lab.Lab.Client;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => lab["b"].DeleteAsync("syncs/copy-files");

    [DhcpFact]
    public async Task Dhcp_leases_and_their_names_survive_the_loss_of_the_node_with_the_server_and_the_disk()
    {
        await _volume.CreateAsync();
        await ApplyAsync("dnsmasq");
        await GatherOnAAsync("dhcp");
        var address = await LeaseAsync("laptop");
        await lab.UntilAsync(async () => await ResolveAsync("laptop") == address, "the name resolves");

        await lab.RenewedAsync(lab["a"]);
        await lab["a"].PowerOffAsync();

        await lab.UntilSafeAsync(
            async () => await ResolveAsync("laptop") == address,
            "the next server knows the lease"
        );
        Assert.NotEqual(address, await LeaseAsync("printer", $"-r {address}"));
        Assert.Equal(address, await LeaseAsync("laptop"));
    }

    [ShareFact]
    [Slow]
    public async Task The_file_server_its_backup_and_its_mirror_go_on_after_the_loss_of_their_node()
    {
        const string vault = "--vault /opt/beats/files-vault --password-file /opt/beats/key";
        await _volume.CreateAsync();
        await lab["c"]
            .ShellAsync(
                $"""
                install -d -o nobody {LabVolume.Path}/public; mkdir -p /srv/mirror
                echo secret >/opt/beats/key; holdfast vault init {vault}
                """
            );
        await ApplyAsync("file-server");
        await GatherOnAAsync("files");
        await SaveAsync("before");
        await lab["a"].ShellAsync($"sync {LabVolume.Path}/public/before"); // smbclient does not flush.

        await lab.RenewedAsync(lab["a"]);
        await lab["a"].PowerOffAsync();
        await SaveAsync("after");

        await lab.UntilSafeAsync(
            async () =>
                await lab["c"].ShellAsync("cat /srv/mirror/before /srv/mirror/after 2>&1 || true") == "before\nafter\n",
            "the mirror has both files"
        );
        await lab.OnlineAsync("backup-files", await lab.OnlineAsync(LabVolume.Name));
        await Cluster.CommandAsync(lab["b"], "job", "run", "backup-files", "--wait");
        foreach (var name in (string[])["before", "after"])
            Assert.Equal(
                $"{name}\n",
                await lab["b"].ShellAsync($"holdfast dump latest {LabVolume.Path}/public/{name} {vault}")
            );
    }

    private async Task ApplyAsync(string sample)
    {
        var yaml = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "samples", sample, $"{sample}.yaml"));
        await Cluster.ApplyAsync(
            lab["a"],
            yaml.Replace("10.0.0.", "10.77.0.", StringComparison.Ordinal)
                .Replace("[data]", $"[{LabVolume.Name}]", StringComparison.Ordinal)
                .Replace("with: data", $"with: {LabVolume.Name}", StringComparison.Ordinal)
                .Replace("/mnt/backup/vault", "/opt/beats/files-vault", StringComparison.Ordinal)
                .Replace("/etc/holdfast/vault.key", "/opt/beats/key", StringComparison.Ordinal)
        );
    }

    private async Task GatherOnAAsync(string role)
    {
        if (await lab.OnlineAsync(role) != lab["a"])
            await Cluster.MoveAsync(lab["a"], role, "a");
    }

    /// <summary>Gets a lease as a client of this name, without configuring it.</summary>
    private async Task<string> LeaseAsync(string name, string options = "")
    {
        var id = Convert.ToHexString(System.Text.Encoding.ASCII.GetBytes(name));
        var printed = await Client.ShellAsync(
            $"busybox udhcpc -f -q -n -t 10 -s /bin/true -i eth0 -x hostname:{name} -x 0x3d:00{id} {options} 2>&1"
        );
        return Assert.Single(Regex.Matches(printed, @"lease of (10\.77\.0\.1[23]\d) obtained")).Groups[1].Value;
    }

    private async Task<string> ResolveAsync(string name) =>
        (await Client.ShellAsync($"dig +short +time=1 +tries=1 @10.77.0.53 {name}.lan || true")).Trim();

    private Task SaveAsync(string name)
    {
        var script = $"echo {name} | timeout 5 smbclient -N //10.77.0.45/public -c 'put - {name}'";
        return lab.UntilAsync(
            async () => (await Client.RunAsync(["sh", "-c", script], ClusterFixture.Limit)).ExitCode == 0,
            $"a client saves {name}"
        );
    }
}
