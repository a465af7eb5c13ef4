using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

[Collection(SharedByRoles.Name)]
public sealed class VirtualMachineTests(ThreePatientNodes lab) : IAsyncLifetime
{
    private const string Shared = "/opt/beats";
    private const string Crawling = "migration-bandwidth: 1K";

    private LabCluster Cluster => lab.Cluster;

    private CountingGuest Guest => CountingGuest.Read(lab.PathOfShared("disk.img"));

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await lab["a"].ShellAsync($"cd {Shared}\n{CountingGuest.Script}");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_guest_survives_a_move_a_failed_move_a_new_agent_and_a_drain()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await StartAsync();

        await Cluster.MoveAsync(c, "vm", "b");
        await RunsOnlyOnAsync(b, boots: 1);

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
        var agent = Assert.Single(b.Find(ProductProcess.Agent));
        b.Send(agent, Signal.Kill);
        await lab.UntilAsync(() => b.Find(ProductProcess.Agent) is [var id] && id != agent, "the agent restarts");
        await ToldAsync("role.adopted");
        await lab.UntilAsync(
            async () => (await Cluster.TryCommandAsync(b, "role", "move", "vm", "--to", "c", "--wait")).ExitCode == 0,
            "the adopted guest migrates"
        );
        await Cluster.CommandAsync(a, "node", "drain", "c");
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", a), boots: 1);
        await ToldAsync("role.migrating", "role.migration-failed", "role.migrated");

        await Cluster.CommandAsync(a, "role", "stop", "vm", "--wait");
        Assert.Equal((1, 0, 1), (Guest.Boots, Guest.Conflicts, Guest.Shutdowns));
    }

    [ClusterFact]
    public async Task A_source_that_loses_power_during_a_migration_restarts_the_guest_elsewhere()
    {
        await StartAsync(Crawling);
        await BeginMigrationAsync();

        await lab["a"].PowerOffAsync();

        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", lab["b"], asked: lab["c"]), boots: 2);
    }

    [ClusterFact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_source_that_is_cut_off_but_keeps_its_locks_delays_the_restart_without_failing_it()
    {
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
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", lab["b"], asked: lab["c"]), boots: 2);
    }

    [ClusterFact]
    [Trait(Tier.Name, Tier.Long)]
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
            async () => (await Cluster.TryCommandAsync(a, "recovery", "show", "shop")).ExitCode == 0,
            "the VM runs"
        );

        await Cluster.CommandAsync(a, "recovery", "mirror", "shop", "--target", $"{Shared}/disk.img");
        await Cluster.CommandAsync(a, "recovery", "show", "shop", "--wait");
        await Cluster.CommandAsync(a, "recovery", "mirror", "shop", "--finish");
        await lab.UntilAsync(() => Guest.Boots == 1, "the guest has booted");
        await Cluster.CommandAsync(a, "recovery", "stop", "shop");
        await recovery.WaitForExitAsync();
        await Cluster.CommandAsync(a, ["recovery", "discard", "/srv/vm-state", "--yes", vault[1]]);
        await Cluster.ApplyAsync(a, Role());
        await RunsOnlyOnAsync(await lab.OnlineAsync("vm", a), boots: 2);

        await Cluster.MoveAsync(a, "vm", "b");
        await RunsOnlyOnAsync(lab["b"], boots: 2);
    }

    private static string Role(string keys = "migration: live") =>
        $$"""
            roles:
              vm:
                preferred-owners: [a, b]
                resources:
                  guest: { type: virtual-machine, disks: {{Shared}}/disk.img, memory: 16M, cpus: 1, accel: tcg, {{keys}} }
            """;

    private static bool RunsQemu(LabHost host) =>
        host.IsOn && host.Find(arguments => arguments is ["qemu-system-x86_64", ..]).Count > 0;

    private async Task StartAsync(string keys = "migration: live")
    {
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
        await lab.UntilAsync(
            () => Cluster.Hosts.Where(RunsQemu).SequenceEqual([owner]),
            $"only {owner.Name} runs qemu"
        );
        var before = Guest.Count;
        await lab.UntilAsync(() => Guest.Count >= before + 3, "the guest counts");
        Assert.Equal((boots, 0), (Guest.Boots, Guest.Conflicts));
    }
}
