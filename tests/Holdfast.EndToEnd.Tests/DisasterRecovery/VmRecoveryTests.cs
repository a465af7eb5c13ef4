using System.Text.Json;
using Holdfast.Console.Tests;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Microsoft.Playwright;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>The VMs shop and mail share a volume. Shop has a boot disk, a data disk and a blank disk.</summary>
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VmRecoveryTests(ManagedNodesWithDiskAndSpare lab)
    : IClassFixture<ManagedNodesWithDiskAndSpare>,
        IAsyncLifetime
{
    private const string Top = LabVolume.Path;
    private const string Data = $"{Top}/more disks/data[1].qcow2";
    private const string Spare = $"{Top}/spare.raw";

    private readonly string _directory = $"/opt/beats/vault-{Guid.NewGuid():n}";

    private LabCluster Cluster => lab.Cluster;

    private LabHost A => lab["a"];

    private string Vault => $"--vault {_directory} --password-file /opt/beats/key";

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        // A disk this small would get blocks of 1 KiB, whose holes qemu cannot map.
        await A.ShellAsync($"mkfs.ext4 -q -F -b 4096 {LabVolume.Device}");
        await new LabVolume(lab).CreateAsync();
        await A.ShellAsync(
            $"""
            cd /opt/beats; echo secret >key; holdfast vault init {Vault}
            {CountingGuest.Script}
            cp disk.img {Top}/shop.raw; cp disk.img {Top}/mail.raw; truncate -s 1M {Spare}
            mkdir '{Top}/more disks'; qemu-img create -q -f qcow2 '{Data}' 4M; qemu-io -c 'write -P 1 1M 1M' '{Data}'
            echo old >{Top}/notes
            """
        );
        await Cluster.ApplyAsync(
            A,
            $$"""
            roles:
              shop:
                preferred-owners: [b]
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  guest:
                    type: virtual-machine
                    disks: [{{Top}}/shop.raw, "{{Data}}", {{Spare}}]
                    memory: 16M
                    cpus: 1
                    accel: tcg
              mail:
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  guest: { type: virtual-machine, disks: {{Top}}/mail.raw, memory: 16M, cpus: 1, accel: tcg }
            ---
            kind: Job
            name: guests
            run: backup
            schedule: on-demand
            user: root
            vault: {{_directory}}
            password-file: /opt/beats/key
            paths: [{{Top}}]
            placement: { with: {{LabVolume.Name}} }
            """
        );
        await RunsAsync("shop", boots: 1);
        await RunsAsync("mail", boots: 1);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task One_VM_goes_back_twice_and_forward_again_while_the_other_keeps_running()
    {
        var first = await BackUpAsync();
        await ChangeShopAsync(pattern: 2, boots: 2, $"echo used | dd of={Spare} conv=notrunc status=none");
        var second = await BackUpAsync();
        await ChangeShopAsync(pattern: 3, boots: 3, $"echo new >{Top}/notes");
        var rejected = await BackUpAsync();

        // Without a new backup, the rejected snapshot stays the newest.
        await Cluster.CommandAsync(A, "job", "pause", "guests");
        var output = await Cluster.CommandAsync(lab["c"], Recover("shop", "--as-of", second.Text("time"), "--yes"));

        await RunsAsync("shop", boots: 3); // The snapshot has two.
        await HoldsAsync(Data, pattern: 2);
        await HoldsAsync($"{Top}/more disks/holdfast-recovery/shop-1/data[1].qcow2", pattern: 3);
        Assert.Contains("consistency crash", output);
        Assert.Equal(second.Text("id"), SnapshotOf(await PlanAsync("shop")));
        Assert.Equal(rejected.Text("id"), SnapshotOf(await PlanAsync("mail")));
        var whole = await PlanAsync(LabVolume.Name);
        Assert.Equal(rejected.Text("id"), SnapshotOf(whole));
        Assert.Contains("VM shop that a recovery has rejected", whole.GetProperty("warnings").GetRawText());

        await Cluster.CommandAsync(A, "job", "resume", "guests");
        output = await Cluster.CommandAsync(A, Recover("shop", "--snapshot", first.Text("id"), "--yes"));

        await RunsAsync("shop", boots: 2);
        await HoldsAsync(Data, pattern: 1);
        await A.ShellAsync($"cmp -n 1M {Spare} /dev/zero");
        await lab.UntilAsync(async () => (await SnapshotsAsync()).Count == 4, "the recovery's backup is complete");
        Assert.DoesNotContain("holdfast-recovery", await A.ShellAsync($"holdfast ls latest {Vault} --recursive"));
        await A.ShellAsync($"holdfast dump latest '{Data}' {Vault} >/opt/beats/saved.qcow2");
        await HoldsAsync("/opt/beats/saved.qcow2", pattern: 1);

        await Cluster.CommandAsync(A, "job", "pause", "guests");
        await A.ShellAsync($"{output.Split("To undo the recovery: ")[^1].Split('\n')[0]} --yes");

        await RunsAsync("shop", boots: 4);
        await HoldsAsync(Data, pattern: 2);
        Assert.Equal(second.Text("id"), SnapshotOf(await PlanAsync("shop")));
        await RunsAsync("mail", boots: 1);
        Assert.Equal("new\n", await A.ShellAsync($"cat {Top}/notes"));
        Assert.DoesNotContain("recover-vm", await Cluster.CommandAsync(A, "job", "list"));
    }

    [ClusterFact]
    public async Task A_recovery_that_finds_a_disk_in_use_changes_nothing_and_can_be_cancelled_or_resumed()
    {
        await BackUpAsync();
        await ChangeShopAsync(pattern: 2, boots: 2);
        await Cluster.CommandAsync(A, "role", "stop", "shop", "--wait");
        var reader = lab["c"].Start(["qemu-io", "-r", "-f", "raw", "-c", "sleep 600000", Spare]);

        Assert.Contains("is in use", await Cluster.RefusedAsync(A, 4, "recover.blocked", Recover("shop", "--yes")));
        var jobs = (await Cluster.CommandAsync(A, "job", "list")).Split();
        await Cluster.CommandAsync(
            A,
            "role",
            "stop",
            jobs.First(word => word.EndsWith("-replace", StringComparison.Ordinal)),
            "--wait"
        );
        Assert.Contains(
            "was stopped before",
            await Cluster.RefusedAsync(A, 4, "recover.blocked", Recover("shop", "--yes"))
        );
        Assert.Contains("are unchanged", await A.ShellAsync($"holdfast recover cancel --yes {Vault}"));
        Assert.Equal("", await A.ShellAsync($"find {Top} -path '*/holdfast-recovery/*'"));
        await HoldsAsync(Data, pattern: 2);

        await Cluster.RefusedAsync(A, 4, "recover.blocked", Recover("shop", "--yes"));
        lab["c"].Send(reader.Id!.Value, Signal.Kill);
        await reader.WaitForExitAsync();
        await Cluster.CommandAsync(A, "role", "start", "shop", "--wait");
        Assert.Contains("(done)", await Cluster.CommandAsync(A, Recover("shop", "--yes")));

        await HoldsAsync(Data, pattern: 1);
        await HoldsAsync($"{Top}/more disks/holdfast-recovery/shop-1/data[1].qcow2", pattern: 2);
        Assert.Equal("offline", (await Cluster.RoleAsync(A, "shop")).Text("desired"));
        await RunsAsync("mail", boots: 1);
    }

    [ClusterFact]
    public async Task A_stopped_VMs_backup_is_used_only_with_its_backing_file_and_if_it_has_all_disks()
    {
        const string Base = $"{Top}/base.raw";
        await Cluster.CommandAsync(A, "role", "stop", "shop", "--wait");
        await A.ShellAsync($"head -c 1M /dev/urandom >{Base}; qemu-img rebase -u -b ../base.raw -F raw '{Data}'");
        var complete = await BackUpAsync();
        await Cluster.ApplyAsync(
            A,
            $"{{ kind: Job, name: test, run: verify, schedule: on-demand, user: root, vault: {_directory}, "
                + "password-file: /opt/beats/key, scratch: /var/tmp }"
        );
        await Cluster.CommandAsync(A, "job", "run", "test", "--wait");
        Assert.Contains("as files: mail, shop", await Cluster.CommandAsync(A, "job", "show", "test"));
        await A.ShellAsync($"rm -r '{Top}/more disks'; mv {Base} {Base}.away");
        await BackUpAsync();
        await Cluster.CommandAsync(A, "role", "start", "shop");

        var refusal = await Cluster.RefusedAsync(A, 4, "recover.blocked", Recover("shop", "--yes"));
        await A.ShellAsync($"mv {Base}.away {Base}");
        var output = await Cluster.CommandAsync(A, Recover("shop", "--no-safety-copy", "--yes"));

        Assert.Contains($"backing file {Base}, which is missing", refusal);
        Assert.Contains(complete.Text("id")[..8], output);
        await RunsAsync("shop", boots: 2);
        await HoldsAsync(Data, pattern: 1);
        Assert.Equal("", await A.ShellAsync($"find {Top} -path '*/holdfast-recovery/*'"));
    }

    [BrowserFact]
    public async Task The_page_of_a_VM_leads_to_its_recovery()
    {
        await BackUpAsync();
        await ChangeShopAsync(pattern: 2, boots: 2);
        await lab.UntilAsync(
            async () => await Cluster.TryQueryAsync(A, "policy", "list") is not null,
            "the management service answers"
        );
        await A.ShellAsync($"holdfast vault set office location={_directory} passwordFile=/opt/beats/key");
        var account = await Cluster.QueryAsync(A, "console", "password", "anna", "--level", "admin");
        await using var browser = await LabBrowser.StartAsync(lab.Lab.Client);
        await using var window = await browser.OpenAsync(ThreeManagedNodes.Address);
        await Management.ConsoleTests.SignInFirstAsync(window, account.Text("oneTimePassword"));

        await window.GoAsync("/roles/shop", "shop");
        await window.PressAsync("Recover from backup…");
        await window.Page.GetByLabel("Volume").First.FillAsync("mai");
        await Assertions.Expect(window.Page.GetByRole(AriaRole.Option, new() { Name = "mail" })).ToBeVisibleAsync();
        await window.Page.ReloadAsync();
        await window.PressAsync("Show plan");
        await window.SeesAsync("The present files are kept in");
        await window.PressAsync("Start recovery…");
        await window
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Textbox)
            .FillAsync((await Cluster.SeeAsync(A, "cluster")).Text("name"));
        await window.PressAsync("Start recovery");

        await window.SeesAsync("Recover VM shop: completed");
        await HoldsAsync(Data, pattern: 1);
        await RunsAsync("shop", boots: 2);
    }

    private static string SnapshotOf(JsonElement plan) => plan.GetProperty("snapshots")[0].Text("id");

    private string[] Recover(params string[] arguments) => ["recover", "volume", .. arguments, .. Vault.Split(' ')];

    private Task<JsonElement> PlanAsync(string name) => Cluster.QueryAsync(A, Recover(name, "--dry-run"));

    private async Task<List<JsonElement>> SnapshotsAsync() =>
        [.. (await Cluster.QueryAsync(A, ["snapshots", .. Vault.Split(' ')])).EnumerateArray()];

    private async Task<JsonElement> BackUpAsync()
    {
        await Cluster.CommandAsync(A, "job", "run", "guests", "--wait", "--timeout", "50s");
        return (await SnapshotsAsync())[^1];
    }

    private async Task ChangeShopAsync(int pattern, int boots, string more = "")
    {
        await Cluster.CommandAsync(A, "role", "stop", "shop", "--wait");
        await A.ShellAsync($"qemu-io -c 'write -P {pattern} 1M 1M' '{Data}'\n{more}");
        await Cluster.CommandAsync(A, "role", "start", "shop", "--wait");
        await RunsAsync("shop", boots);
    }

    private async Task HoldsAsync(string disk, int pattern) =>
        Assert.StartsWith(
            "read 1048576/1048576",
            await A.ShellAsync($"qemu-io -r -U -c 'read -P {pattern} 1M 1M' '{disk}'")
        );

    private async Task RunsAsync(string vm, int boots)
    {
        var owner = await lab.OnlineAsync(vm);
        var guest = await ReadAsync();
        var before = guest.Count;
        await lab.UntilAsync(async () => (guest = await ReadAsync()).Count >= before + 3, $"{vm} counts");
        Assert.Equal((boots, 0), (guest.Boots, guest.Conflicts));

        async Task<CountingGuest> ReadAsync() =>
            CountingGuest.Parse(
                Convert.FromBase64String(await owner.ShellAsync($"head -c 1024 {Top}/{vm}.raw | base64"))
            );
    }
}
