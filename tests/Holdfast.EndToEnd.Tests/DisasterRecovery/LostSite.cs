using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>
/// The vault of a lost node a. It had a VM, a fleet server and a directory in its own file system, a disk with an
/// image backup, and a disk with a standalone database.
/// </summary>
public class LostSite() : ClusterFixture(["a"], profile: "wan")
{
    public const string Vault = "/opt/beats/vault";
    public const string Sql = "runuser -u postgres -- psql -XAtc";

    private const string Programs = "/usr/lib/postgresql/15/bin";
    private const string Roles = $$"""
        roles:
          archive:
            resources:
              disk: { type: disk, device: /dev/shared/a-archive, target: /srv/archive, fence: lease }
          shop:
            resources:
              disk: { type: disk, device: /dev/shared/a-shop, target: /srv/shop, fence: lease }
              address: { type: ip-address, address: 10.77.0.150/24 }
              server:
                type: process
                command: [{{Programs}}/postgres, -D, /srv/shop/data]
                user: postgres
                stop-signal: INT
                depends-on: [disk]
                probes: [{ tcp: "127.0.0.1:5432" }]
          vm:
            possible-owners: [a]
            resources:
              guest: { type: virtual-machine, disks: /srv/local/vm/disk.raw, memory: 16M, cpus: 1, accel: tcg }
          fleet:
            possible-owners: [a]
            resources:
              server: { type: fleet-server, path: /srv/local/fleet, address: 127.0.0.1 }
        """;

    private const string Policy = """
        kind: Policy
        name: all
        user: root
        items:
          - { directory: /srv/local, node: a }
          - { image: /srv/local/vm/disk.raw, with: vm }
          - { directory: /srv/shop, with: shop }
          - { database: shop, with: shop, server: { data: /srv/shop/data, spool: /srv/shop/spool } }
        vaults: [office]
        schedule: on-demand
        retention: { keep: { within: 30d } }
        """;

    private const string CreateData = $"""
        echo secret >/opt/beats/key; holdfast vault init -r {Vault} -p /opt/beats/key
        mkdir -p /srv/local/vm /srv/local/fleet /tmp/archive /tmp/shop
        echo local >/srv/local/note; echo archived >/tmp/archive/note
        echo guest >/srv/local/vm/disk.raw; truncate -s 1M /srv/local/vm/disk.raw
        install -d -o postgres /tmp/shop/data /tmp/shop/spool
        runuser -u postgres -- {Programs}/initdb --no-sync --wal-segsize 1 /tmp/shop/data
        cat >>/tmp/shop/data/postgresql.conf <<END
        archive_mode = on
        archive_command = '/opt/holdfast/holdfast database archive --spool /srv/shop/spool %p'
        END
        for disk in archive shop; do mkfs.ext4 -qF -d /tmp/$disk /dev/shared/a-$disk; done
        holdfast backup --image /dev/shared/a-archive -r {Vault} -p /opt/beats/key
        """;

    public static string DevicesOf(LabHost host) =>
        $"archive/disk=/dev/shared/{host.Name}-archive,shop/disk=/dev/shared/{host.Name}-shop";

    public static async Task<string> RunAsync(LabHost host, string script)
    {
        var result = await host.RunAsync(["sh", "-ec", $"cd /; {script}"], UpgradeSteps.WalkLimit);
        Assert.True(result.ExitCode == 0, $"{script}\n{result.Output}");
        return result.Output.Trim();
    }

    /// <summary>Creates a cluster of one new host with blank disks, on which the vault is registered.</summary>
    public async Task<LabHost> CreateReplacementAsync(string name)
    {
        await AddDisksAsync(name);
        var host = await Lab.AddHostAsync(name);
        await host.PowerOnAsync();
        if (NextProduct is not null)
            await UpgradeSteps.InstallAsync(2, host);
        host.StartProduct();
        await AgentAnswersAsync(host);
        await RunAsync(
            host,
            $"""
            for disk in /dev/shared/{name}-*; do dd if=/dev/zero of=$disk bs=1M count=8 oflag=direct conv=fsync; done
            holdfast cluster create new --address {host.Address} --profile wan --management-address {Management}
            """
        );
        await RegisterVaultAsync(host);
        return host;
    }

    protected override Task PrepareAsync()
    {
        Management = $"{ThreeManagedNodes.Address}/24";
        return AddDisksAsync("a");
    }

    protected override async Task FinishAsync()
    {
        var a = this["a"];
        await RunAsync(a, CreateData);
        await Cluster.ApplyAsync(a, Roles);
        foreach (var role in (string[])["archive", "shop", "vm", "fleet"])
            await OnlineAsync(role);
        await RegisterVaultAsync(a);

        // The policy finds its roles in the inventory, which may lag behind.
        await RunAsync(a, $"echo '{Policy}' >/tmp/policy; until holdfast apply -f /tmp/policy; do sleep 1; done");
        await RunAsync(
            a,
            $$"""
            for job in $(holdfast job list | awk '/^all-/ && $1 !~ /-(prune|check|log)$/ { print $1 }'); do
              holdfast job run $job --wait
            done
            {{Sql}} "create table notes as select 'only in the WAL'"
            segment=$({{Sql}} 'select pg_walfile_name(pg_switch_wal())')
            until {{Sql}} "select last_archived_wal >= '$segment' from pg_stat_archiver" | grep t; do sleep 1; done
            holdfast database log shop --spool /srv/shop/spool --vault office
            holdfast recover protect --vault office
            """
        );
        await a.PowerOffAsync();
    }

    private async Task AddDisksAsync(string host)
    {
        await Lab.AddSharedDiskAsync($"{host}-archive", 64 << 20);
        await Lab.AddSharedDiskAsync($"{host}-shop", 192 << 20);
    }

    private static Task<string> RegisterVaultAsync(LabHost host) =>
        RunAsync(
            host,
            $"until holdfast vault set office location={Vault} passwordFile=/opt/beats/key; do sleep 1; done"
        );
}

/// <summary>The same site, which ran the last release.</summary>
public sealed class LostReleasedSite : LostSite
{
    protected override string Product => Repository.ReleasedProduct;

    protected override string NextProduct => Repository.Product;
}
