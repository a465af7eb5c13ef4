using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

[Collection(SharedByVolumes.Name)]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VirtualMachineTests(ThreeNodesWithDiskAndStandbys lab) : IAsyncLifetime
{
    private const string Shared = "/opt/beats";
    private const string Crawling = "migration-bandwidth: 1K";

    private readonly LabVolume _volume = new(lab);

    /// <summary>Whether the disk is on the cluster shared volume, or on storage that the cluster does not manage.</summary>
    private bool _isOnVolume = true;

    private LabCluster Cluster => lab.Cluster;

    private string Disk => $"{(_isOnVolume ? LabVolume.Path : Shared)}/disk.img";

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await lab["a"].ShellAsync($"cd {Shared}\n{CountingGuest.Script}");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_guest_survives_moves_of_itself_and_its_volume_a_new_agent_a_drain_and_volume_maintenance()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await StartAsync();

        await Cluster.MoveAsync(c, "vm", "b");
        await RunsOnlyOnAsync(b, boots: 1);
        await _volume.MoveAsync("c");
        await RunsOnlyOnAsync(b, boots: 1);
        Assert.NotEqual(
            0,
            (await a.RunAsync(["qemu-io", "-f", "raw", "-c", "quit", Disk], ClusterFixture.Limit)).ExitCode
        ); // It is locked.

        await Cluster.ApplyAsync(a, Role($"{Crawling}, migration-timeout: 2s"));
        var failed = await Cluster.TryCommandAsync(a, "role", "move", "vm", "--to", "c", "--wait");
        Assert.NotEqual(0, failed.ExitCode);
        Assert.Contains("migration-timeout of 2s. It stays on b.", failed.Output, StringComparison.Ordinal);
        Assert.Contains(
            "last live migration, to c, failed",
            (await Cluster.RoleAsync(a, "vm")).Text("reason"),
            StringComparison.Ordinal
        );
        await RunsOnlyOnAsync(b, boots: 1);

        await Cluster.ApplyAsync(a, Role());
        await lab.ReplaceAgentAsync(b, "vm");
        await lab.UntilAsync(
            async () => (await Cluster.TryCommandAsync(b, "role", "move", "vm", "--to", "c", "--wait")).ExitCode == 0,
            "the adopted guest migrates"
        );
        await Cluster.CommandAsync(a, "node", "drain", "c");
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", a, asked: b), boots: 1);
        await _volume.UntilAsync("a=attached b=online c=offline");
        await ToldAsync("role.migrating", "role.migration-failed", "role.migrated");

        await _volume.MoveAsync("b");
        Assert.Contains(
            "Role vm moves from a to b.",
            await Cluster.CommandAsync(b, "volume", "maintenance", LabVolume.Name),
            StringComparison.Ordinal
        );
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", b), boots: 1);

        await Cluster.CommandAsync(a, "role", "stop", "vm", "--wait");
        var guest = await ReadGuestAsync(b);
        Assert.Equal((1, 0, 1), (guest.Boots, guest.Conflicts, guest.Shutdowns));
    }

    [ClusterFact]
    public async Task A_job_without_privileges_backs_up_a_guest_on_another_node_if_it_may_read_all_disks()
    {
        const string Vault = "--vault /srv/guest-vault --password-file /srv/guest-key";
        const string Second = $"{LabVolume.Path}/second.raw";
        var a = lab["a"];
        await StartAsync();
        await a.ShellAsync(
            $"""
            rm -rf /srv/guest-vault; echo secret >/srv/guest-key; holdfast vault init {Vault}
            chown -R nobody /srv/guest-vault /srv/guest-key; chmod 600 /srv/guest-key
            head -c 1M /dev/urandom >{Second}; chmod a+rX {LabVolume.Path} {Disk} {Second}
            """
        );
        await Cluster.CommandAsync(a, "role", "stop", "vm", "--wait");
        await Cluster.ApplyAsync(
            a,
            $$"""
            {{Role().Replace($"disks: {Disk}", $"disks: [{Disk}, {Second}]", StringComparison.Ordinal)}}
            ---
            kind: Job
            name: guests
            run: backup
            schedule: on-demand
            vault: /srv/guest-vault
            password-file: /srv/guest-key
            paths: [{{Disk}}, {{Second}}]
            placement: { with: {{LabVolume.Name}} }
            """
        );
        await Cluster.CommandAsync(a, "role", "start", "vm", "--wait");
        await RunsOnlyOnAsync(a, boots: 2);

        await Cluster.CommandAsync(a, "job", "run", "guests", "--wait");
        await Cluster.MoveAsync(a, "vm", "b");
        await Cluster.CommandAsync(a, "job", "run", "guests", "--wait");
        await a.ShellAsync($"chmod 600 {Second}");
        var refused = await Cluster.TryCommandAsync(a, "job", "run", "guests", "--wait");

        Assert.Contains("[vm-backup.refused]", refused.Output, StringComparison.Ordinal);
        Assert.Contains(
            "second.raw: read 0 ",
            await a.ShellAsync("cat /var/lib/holdfast/log/guests.log"),
            StringComparison.Ordinal
        );
        await a.ShellAsync($"holdfast dump latest {Second} {Vault} | cmp - {Second}");
        await RunsOnlyOnAsync(lab["b"], boots: 2);
    }

    [ClusterFact]
    public async Task A_new_agent_on_the_target_keeps_the_guest_that_was_handed_over_to_it()
    {
        await StartAsync();

        // This resource stops only when it is told to, which holds the role between the handover and the assignment.
        await Cluster.ApplyAsync(
            lab["a"],
            $$"""
            {{Role()}}
                  gate:
                    type: process
                    stop-timeout: 2m
                    command: [sh, -c, "trap 'until [ -e {{Shared}}/open ]; do sleep 0.05; done; exit' TERM; echo >{{Shared}}/armed; while :; do sleep 0.05; done"]
            """
        );
        await lab.UntilAsync(() => File.Exists(lab.PathOfShared("armed")), "the gate runs");
        await lab.OnlineAsync("vm", lab["a"], asked: lab["a"]);
        await Cluster.CommandAsync(lab["a"], "role", "move", "vm", "--to", "b");
        await lab.UntilAsync(
            async () => (await Cluster.RoleAsync(lab["b"], "vm")).Text("phase") == "releasing",
            "the guest is handed over"
        );

        await lab.ReplaceAgentAsync(lab["b"], $"{LabVolume.Name}@b");
        await File.WriteAllTextAsync(lab.PathOfShared("open"), "");

        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", lab["b"]), boots: 1);
    }

    [ClusterFact]
    public async Task A_source_that_loses_power_with_the_attachment_during_a_migration_restarts_the_guest_elsewhere()
    {
        await StartAsync(Crawling);
        await BeginMigrationAsync();
        await lab["a"].ShellAsync($"sync {Disk}"); // The guest never flushes, and its first boot must stay recorded.
        await lab.RenewedAsync(lab["a"]);

        await lab["a"].PowerOffAsync();

        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", lab["b"], asked: lab["c"]), boots: 2);
    }

    [ClusterFact]
    [Slow]
    public async Task A_guest_loses_no_write_when_another_node_loses_power_with_the_attachment()
    {
        await StartAsync();
        await _volume.MoveAsync("c");
        await lab.RenewedAsync(lab["c"]);

        await lab["c"].PowerOffAsync();

        await _volume.UntilAsync("a=attached b=online c=offline");
        await RunsOnlyOnAsync(lab["a"], boots: 1);
        await Cluster.MoveAsync(lab["a"], "vm", "b");
        await RunsOnlyOnAsync(lab["b"], boots: 1);
    }

    [ClusterFact]
    [Slow]
    public async Task A_source_that_is_cut_off_but_keeps_its_locks_delays_the_restart_without_failing_it()
    {
        _isOnVolume = false; // A node with a volume would stop its guest instead of suspending it.
        await StartAsync(Crawling);
        await BeginMigrationAsync();

        await lab["a"].PullCableAsync();

        await lab.UntilAsync(
            async () =>
                (await Cluster.RoleAsync(lab["c"], "vm"))
                    .GetRawText()
                    .Contains("disks are locked", StringComparison.Ordinal),
            "b waits for the locks"
        );
        await Cluster.WaitOnlineAsync("vm", lab["b"], lab["c"], 2 * ClusterFixture.Limit); // The suspension takes 45 s.
        await RunsOnlyOnAsync(lab["b"], boots: 2);
    }

    [ClusterFact]
    [Slow]
    public async Task A_target_that_loses_power_during_a_migration_leaves_the_guest_on_its_source()
    {
        await StartAsync(Crawling);
        await BeginMigrationAsync();

        await lab["b"].PowerOffAsync();

        await ReachesAsync("failed");
        await Cluster.ApplyAsync(lab["a"], Role());
        await RunsOnlyOnAsync(lab["a"], boots: 1);
        await Cluster.MoveAsync(lab["a"], "vm", "c");
        await RunsOnlyOnAsync(lab["c"], boots: 1);
    }

    [ClusterFact]
    public async Task A_VM_that_was_started_from_a_snapshot_becomes_a_role_with_its_changes()
    {
        var a = lab["a"];
        await _volume.CreateAsync();
        string[] vault = [$"--vault={Shared}/vm-vault", $"--password-file={Shared}/key"];
        await a.ShellAsync(
            $"""
            cd {Shared}; rm -rf vm-vault /srv/vm-state; echo secret >key
            holdfast vault init {string.Join(' ', vault)}
            holdfast backup --image {Shared}/disk.img {string.Join(' ', vault)}
            rm disk.img
            """
        );
        var recovery = a.Start([
            "holdfast",
            "vm",
            "start",
            "latest",
            "--name=shop",
            "--state=/srv/vm-state",
            "--memory=16M",
            "--cpus=1",
            .. vault,
        ]);
        await lab.UntilAsync(
            async () => (await Cluster.TryCommandAsync(a, "recovery", "show", "shop", "--wait")).ExitCode == 0,
            "the VM runs"
        );

        await Cluster.CommandAsync(a, "recovery", "mirror", "shop", "--target", Disk);
        await Cluster.CommandAsync(a, "recovery", "show", "shop", "--wait");
        await Cluster.CommandAsync(a, "recovery", "mirror", "shop", "--finish");
        await lab.UntilAsync(async () => (await ReadGuestAsync(a)).Boots == 1, "the guest has booted");
        await Cluster.CommandAsync(a, "recovery", "discard", "shop", "--yes");
        await lab.UntilAsync(() => recovery.HasExited, "the recovery ends");
        Assert.Equal(1, (await ReadGuestAsync(a)).Shutdowns);
        await Cluster.ApplyAsync(a, Role());
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", a), boots: 2);

        await Cluster.MoveAsync(a, "vm", "b");
        await RunsOnlyOnAsync(lab["b"], boots: 2);
    }

    private string Role(string keys = "migration: live") =>
        $$"""
            roles:
              vm:
                preferred-owners: [a, b]
                shared-volumes: [{{(_isOnVolume ? LabVolume.Name : "")}}]
                resources:
                  guest: { type: virtual-machine, disks: {{Disk}}, memory: 16M, cpus: 1, accel: tcg, {{keys}} }
            """;

    private static bool RunsQemu(LabHost host) =>
        host.IsOn && host.Find(arguments => arguments is ["qemu-system-x86_64", ..]).Count > 0;

    private async Task StartAsync(string keys = "migration: live")
    {
        if (_isOnVolume)
        {
            await _volume.CreateAsync(owners: "preferred-owners: [a, c]");
            await lab["a"].ShellAsync($"cp {Shared}/disk.img {Disk}; sync {Disk}");
        }

        await Cluster.ApplyAsync(lab["a"], Role(keys));
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", lab["a"]), boots: 1);
    }

    private async Task BeginMigrationAsync()
    {
        Assert.Contains(
            "migrating live from a to b",
            await Cluster.CommandAsync(lab["a"], "role", "move", "vm", "--to", "b"),
            StringComparison.Ordinal
        );
        await ReachesAsync("listening");
    }

    private Task ReachesAsync(string stage) =>
        lab.UntilAsync(
            async () =>
                (await Cluster.RoleAsync(lab["a"], "vm")).TryGetProperty("migration", out var migration)
                && migration.Text("stage") == stage,
            $"the migration is {stage}"
        );

    private Task ToldAsync(params string[] kinds) =>
        lab.UntilAsync(
            async () =>
                await Cluster.CommandAsync(lab["a"], "events", "--role", "vm", "--limit", "200", "--json") is var events
                && kinds.All(kind => events.Contains($"\"{kind}\"", StringComparison.Ordinal)),
            $"the events have {string.Join(", ", kinds)}"
        );

    private async Task RunsOnlyOnAsync(LabHost owner, int boots)
    {
        await lab.UntilSafeAsync(
            () => Cluster.Hosts.Where(RunsQemu).SequenceEqual([owner]),
            $"only {owner.Name} runs qemu"
        );
        var guest = await ReadGuestAsync(owner);
        var before = guest.Count;
        await lab.UntilSafeAsync(
            async () => (guest = await ReadGuestAsync(owner)).Count >= before + 3,
            "the guest counts"
        );
        Assert.Equal((boots, 0), (guest.Boots, guest.Conflicts));
    }

    private async Task<CountingGuest> ReadGuestAsync(LabHost host) =>
        CountingGuest.Parse(Convert.FromBase64String(await host.ShellAsync($"head -c 1024 {Disk} | base64")));
}
