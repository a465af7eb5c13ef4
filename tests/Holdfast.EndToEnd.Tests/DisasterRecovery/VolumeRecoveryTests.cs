using Holdfast.Console.Tests;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Microsoft.Playwright;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>Three members with the management service and two shared disks, and a host d outside the cluster.</summary>
public sealed class ManagedNodesWithDiskAndSpare() : ClusterFixture(["a", "b", "c"], spares: ["d"], profile: "wan")
{
    protected override async Task PrepareAsync()
    {
        Management = $"{ThreeManagedNodes.Address}/24";
        await Lab.AddSharedDiskAsync("orders", 64 << 20);
        await Lab.AddSharedDiskAsync("wal", 64 << 20);
    }
}

[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed partial class VolumeRecoveryTests(ManagedNodesWithDiskAndSpare lab)
    : IClassFixture<ManagedNodesWithDiskAndSpare>,
        IAsyncLifetime
{
    private const string Role = LabVolume.Name;
    private const string Data = LabVolume.Path;
    private const string Device = LabVolume.Device;
    private const string Starts = "/opt/beats/starts";
    private const string Checksums = $"cd {Data}; stat -c '%U %a' .; find . -type f | sort | xargs sha256sum";

    // Records each start. It does not declare that it needs the disk.
    private const string Service =
        $"{{ type: process, user: root, command: [sh, -c, 'echo started >>{Starts}; exec sleep 9999'] }}";

    private readonly string _directory = $"/opt/beats/vault-{Guid.NewGuid():n}";

    /// <summary>The pack with the large file of the first backup.</summary>
    private string _pack = "";

    private LabCluster Cluster => lab.Cluster;

    private string Vault => $"--vault {_directory} --password-file /opt/beats/key";

    private string[] Recover => ["recover", "volume", Role, .. Vault.Split(' ')];

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await lab["a"]
            .ShellAsync(
                $"mkfs.ext4 -q -F -L orders {Device}; echo secret >/opt/beats/key; holdfast vault init {Vault}"
            );
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task A_role_stays_stopped_until_an_interrupted_recovery_of_its_files_is_resumed()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        var checksums = await CreateDiskRoleAsync();
        var uuid = await a.ShellAsync($"blkid -p -o value -s UUID -s LABEL {Device}");
        await a.ShellAsync($"echo damage >{Data}/large; echo later >{Data}/extra");
        await Cluster.RefusedAsync(c, 2, "usage.confirmation-required", Recover);

        await a.ShellAsync($"mv {_pack} /opt/beats/pack");
        Assert.Contains("vault lacks", await Cluster.RefusedAsync(c, 4, "recover.blocked", [.. Recover, "--yes"]));
        Assert.Equal("later\n", await a.ShellAsync($"mv /opt/beats/pack {_pack}; cat {Data}/extra"));

        var stall = await StallRestoresAsync();
        var command = c.Start(["holdfast", .. Recover, "--yes"]);
        await lab.UntilAsync(() => IsRestoring(a), "a restores the files");
        await Cluster.RefusedAsync(c, 4, "recover.running", [.. Recover, "--yes"]);
        c.Send(command.Id!.Value, Signal.Kill);
        await command.WaitForExitAsync();

        // Without --wait, because a held role does not come online.
        await Cluster.CommandAsync(c, "role", "move", Role, "--to", "b");
        await lab.UntilAsync(() => IsRestoring(b) && !IsRestoring(a), "b takes over the write-back");
        var worker = b.Find(IsFilesPhase)[0];
        b.Send(b.Find(ProductProcess.Agent).Single(), Signal.Kill);
        await lab.UntilAsync(
            () => Cluster.Hosts.Any(IsRestoring) && !b.Find(IsFilesPhase).Contains(worker),
            "a new agent restarts the write-back"
        );
        await Cluster.CommandAsync(c, "role", "stop", Role, "--wait");
        Assert.Contains("half-written", await Cluster.RefusedAsync(c, 4, "role.recovering", "role", "start", Role));
        await Cluster.RefusedAsync(c, 4, "role.recovering", "recover", "release", Role);
        Assert.Equal(1, await CountStartsAsync());
        Assert.Contains("recover volume", await c.ShellAsync($"holdfast vault pins {Vault}"));

        lab.Spare.Send(stall.Id!.Value, Signal.Kill);
        Assert.Contains("(done)", await Cluster.CommandAsync(c, [.. Recover, "--yes"]));

        var owner = await lab.OnlineAsync(Role);
        Assert.Equal(checksums, await owner.ShellAsync(Checksums));
        Assert.Equal(uuid, await owner.ShellAsync($"blkid -p -o value -s UUID -s LABEL {Device}"));
        await lab.UntilAsync(async () => await CountStartsAsync() == 2, "the service has started once more");
        Assert.Contains("No snapshot is pinned", await c.ShellAsync($"holdfast vault pins {Vault}"));
    }

    [ClusterFact]
    [Slow]
    public async Task Nested_disks_are_recovered_from_one_run_and_the_printed_command_undoes_it()
    {
        var (a, b) = (lab["a"], lab["b"]);
        await a.ShellAsync("mkfs.ext4 -q -F /dev/shared/wal");
        await Cluster.ApplyAsync(
            a,
            $$"""
            roles:
              {{Role}}:
                preferred-owners: [a]
                resources:
                  wal: { type: disk, device: /dev/shared/wal, fence: lease, target: {{Data}}/wal, depends-on: [disk] }
                  disk: { type: disk, device: {{Device}}, fence: lease, target: {{Data}} }
                  service:
                    type: process
                    user: root
                    depends-on: [wal]
                    command: [sh, -c, 'echo $(cat {{Data}}/day {{Data}}/wal/day) >>{{Starts}}; exec sleep 9999']
            ---
            kind: Job
            name: nightly
            run: backup
            user: root
            placement: { with: {{Role}} }
            paths: [{{Data}}, {{Data}}/wal]
            vault: {{_directory}}
            password-file: /opt/beats/key
            """
        );
        await lab.OnlineAsync(Role, a);
        await a.ShellAsync($"echo mon | tee {Data}/day {Data}/wal/day; holdfast job run nightly --wait");
        var monday = (await a.ShellAsync($"ls {_directory}/snapshots")).Trim();
        await a.ShellAsync($"echo tue | tee {Data}/day {Data}/wal/day; : >{Starts}");

        await b.ShellAsync($"{UndoOf(await Cluster.CommandAsync(b, [.. Recover, "--yes"]))} --yes");
        await lab.UntilAsync(async () => await CountStartsAsync() == 2, "the service has started twice");
        var one = await b.ShellAsync($"holdfast recover volume {Role}/wal {Vault} --snapshot {monday} --yes 2>&1");
        Assert.Contains($"Role {Role} stays stopped", one);
        Assert.Equal("offline", (await Cluster.RoleAsync(b, Role)).Text("desired"));

        // The write-back of the inner disk must not need the outer one's file system.
        await a.ShellAsync(
            $"dd if=/dev/zero of={Device} bs=1M count=4 oflag=direct conv=fsync; holdfast role start {Role}"
        );
        await Cluster.CommandAsync(b, [.. Recover, "--snapshot", monday, "--filesystem", "ext4", "--yes"]);

        await lab.UntilAsync(async () => await CountStartsAsync() == 3, "the service has started again");
        Assert.Equal("mon mon\ntue tue\nmon mon\n", await a.ShellAsync($"cat {Starts}"));
    }

    [ClusterFact]
    [Slow]
    public async Task Another_node_finishes_the_recovery_after_the_writer_and_its_journal_lose_power()
    {
        var (a, b) = (lab["a"], lab["b"]);
        var checksums = await CreateDiskRoleAsync();
        var stall = await StallRestoresAsync();
        a.Start(["holdfast", .. Recover, "--yes"]);
        await lab.UntilAsync(() => IsRestoring(a), "a restores the files");
        await lab.RenewedAsync(a);

        await a.PowerOffAsync();
        lab.Spare.Send(stall.Id!.Value, Signal.Kill);
        await lab.UntilAsync(async () => await StateAsync(b) == "written", "another node finishes the write-back");
        Assert.Equal(1, await CountStartsAsync());
        Assert.Contains("takes over", await Cluster.CommandAsync(b, [.. Recover, "--yes"]));
        var owner = await lab.OnlineAsync(Role, asked: b);
        Assert.Equal(checksums, await owner.ShellAsync(Checksums));

        await owner.ShellAsync($"echo newer >{Data}/newer");
        await a.PowerOnAsync();
        await lab.AllUpAsync();
        await Cluster.RefusedAsync(a, 4, "recover.superseded", [.. Recover, "--yes"]);
        await Cluster.CommandAsync(a, ["recover", "cancel", .. Vault.Split(' ')[2..]]);
        Assert.Equal("newer\n", await (await lab.OnlineAsync(Role)).ShellAsync($"cat {Data}/newer"));
    }

    [ClusterFact]
    public async Task A_cluster_shared_volume_without_a_file_system_is_recovered_from_outside_with_the_vault_alone()
    {
        var (a, outside) = (lab["a"], lab.Spare);
        await new LabVolume(lab).CreateAsync();
        await Cluster.ApplyAsync(
            a,
            $"roles:\n  app:\n    shared-volumes: [{Role}]\n    resources:\n      service: {Service}"
        );
        await lab.OnlineAsync("app");
        var checksums = await FillAsync(a);
        await RunPolicyAsync();
        await a.ShellAsync(
            $"holdfast role stop {Role} --wait; dd if=/dev/urandom of={Device} bs=1M count=4 oflag=direct conv=fsync; holdfast role start {Role}"
        );

        await outside.ShellAsync($"HOLDFAST_PASSWORD=secret holdfast recover volume {Role} --vault {_directory} --yes");

        Assert.Equal("online", (await Cluster.RoleAsync(a, "app")).Text("state"));

        // A node on which the damaged volume has failed ranks last, so any node may have attached it.
        var owner = await lab.OnlineAsync(Role);
        var states = Cluster.Hosts.Select(host => $"{host.Name}={(host == owner ? "attached" : "online")}");
        await new LabVolume(lab).UntilAsync(string.Join(' ', states));
        Assert.Equal(checksums, await lab["c"].ShellAsync(Checksums));
        var runbook = await outside.ShellAsync($"holdfast recover runbook {Vault}");
        Assert.Contains($"Roles that stop: app, {Role}.", runbook);
        Assert.Contains(a.Address, runbook);
    }

    [BrowserFact]
    public async Task The_wizard_starts_resumes_and_gives_up_recoveries_with_jobs_that_never_repeat()
    {
        var a = lab["a"];
        var checksums = await CreateDiskRoleAsync();
        await RegisterVaultAsync();
        await a.ShellAsync($"rm {Data}/large");
        var oneTime = (await Cluster.QueryAsync(a, "console", "password", "anna", "--level", "admin")).Text(
            "oneTimePassword"
        );
        await using var browser = await LabBrowser.StartAsync(lab.Lab.Client);
        await using var window = await browser.OpenAsync(ThreeManagedNodes.Address);
        await Management.ConsoleTests.SignInFirstAsync(window, oneTime);
        var page = window.Page;

        await window.GoAsync("/disaster-recovery", "Disaster recovery");
        await Assertions.Expect(page.GetByLabel("The site is lost")).ToBeDisabledAsync();
        await page.GetByLabel("A shared volume is corrupted").CheckAsync();
        await window.PressAsync("Next");
        await FillAsync("Volume", $"{Role}/disk");
        await FillAsync("Device", "/dev/missing");
        await window.PressAsync("Show plan");
        await window.SeesAsync("No possible owner that is up has the device /dev/missing.");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Button, new() { Name = "Start recovery…" }))
            .ToBeDisabledAsync();
        await window.PressAsync("Back");
        await FillAsync("Device", "");
        await window.PressAsync("Show plan");
        await window.SeesAsync("with a new ext4 file system");
        await window.CheckLayoutAsync("disaster-recovery-plan");
        await window.PressAsync("Start recovery…");
        await TypeClusterNameAsync(page);
        var request = new TaskCompletionSource<IRoute>();
        await page.RouteAsync("**/disaster-recovery/start*", route => request.TrySetResult(route));
        await window.PressAsync("Start recovery");
        var sent = await request.Task.WaitAsync(ClusterFixture.Limit, TimeProvider.System);
        await page.Keyboard.PressAsync("Escape");
        await Assertions
            .Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Cancel" }))
            .ToBeDisabledAsync();
        await sent.ContinueAsync();
        await window.SeesAsync($"Recover volume {Role}/disk: completed");
        await page.UnrouteAllAsync();

        var owner = await lab.OnlineAsync(Role);
        Assert.Equal(checksums, await owner.ShellAsync(Checksums));
        await Cluster.CommandAsync(a, "job", "run", "nightly", "--wait"); // It follows the recovery's own backup.
        await owner.ShellAsync($"echo newer >{Data}/newer");
        await Cluster.CommandAsync(a, "job", "run", (await JobsAsync("recover-")).Single(), "--wait");
        Assert.Equal("newer\n", await owner.ShellAsync($"cat {Data}/newer"));

        await RestoreFromTimelineAsync(window, checksums);
        await ResumeInterruptedRecoveryAsync(window, checksums);
        await GiveUpInterruptedRecoveryAsync(window);
        Assert.Empty(window.Faults);

        async Task FillAsync(string label, string value)
        {
            var field = page.GetByLabel(label).First;
            await field.FillAsync(value);
            await field.BlurAsync();
        }
    }

    private static string UndoOf(string output) => output.Split("To undo the recovery: ")[^1].Split('\n')[0];

    private static bool IsFilesPhase(string[] arguments) => arguments is [_, "helper", "write-back-files", ..];

    private static bool IsRestoring(LabHost host) => host.Find(IsFilesPhase).Count > 0;

    private static async Task<string> FillAsync(LabHost host)
    {
        await host.ShellAsync(
            $"cd {Data}; mkdir sub; head -c 4M /dev/urandom >large; echo small >sub/small; chown postgres .; chmod 750 ."
        );
        return await host.ShellAsync(Checksums);
    }

    private async Task RestoreFromTimelineAsync(Window window, string checksums)
    {
        await window.GoAsync($"/restore?vault={_directory}", "Restore");
        await window.RestoreItem($"{Data} on").Last.ClickAsync();
        await window.RestorePoint().ClickAsync();
        await window.ChooseMethodAsync("Shared volume");
        await window.PreviewAsync(target: null, "with a new ext4 file system");
        await window.CheckLayoutAsync("restore-shared-volume");
        await window.ConfirmOverwriteAsync();
        await window.ResultAsync();
        Assert.Equal(checksums, await (await lab.OnlineAsync(Role)).ShellAsync(Checksums));
    }

    private async Task ResumeInterruptedRecoveryAsync(Window window, string checksums)
    {
        var earlier = await JobsAsync("recover-");
        var stall = await InterruptRecoveryAsync(window);
        lab.Spare.Send(stall.Id!.Value, Signal.Kill);
        await window.CheckLayoutAsync("disaster-recovery-unfinished");

        await window.PressAsync("Resume…");
        await window.PressAsync("Resume recovery…");
        await TypeClusterNameAsync(window.Page);
        await window.PressAsync("Resume recovery");
        await window.SeesAsync($"Recover volume {Role}/disk: completed");

        var owner = await lab.OnlineAsync(Role);
        Assert.Equal(checksums, await owner.ShellAsync(Checksums));
        await owner.ShellAsync($"echo newer >{Data}/newer");
        var job = (await JobsAsync("recover-")).Except(earlier).Single();
        Assert.Contains("recover.plan-changed", await owner.ShellAsync($"! holdfast job run {job} --wait 2>&1"));
        Assert.Equal("newer\n", await owner.ShellAsync($"cat {Data}/newer"));
    }

    private async Task GiveUpInterruptedRecoveryAsync(Window window)
    {
        var stall = await InterruptRecoveryAsync(window);

        await window.PressAsync("Give up…");
        await window.PressAsync("Give up");
        await window.SeesAsync("given up. The disk is half-written");

        lab.Spare.Send(stall.Id!.Value, Signal.Kill);
        Assert.Contains("No recovery is unfinished", await lab["c"].ShellAsync("holdfast recover status"));
        await window.GoAsync($"/roles/{Role}", Role);
        await window.SeesAsync("disk is half-written, until a volume recovery completes");
        await Assertions
            .Expect(window.Page.GetByRole(AriaRole.Button, new() { Name = "Start", Exact = true }))
            .ToHaveCountAsync(0);
    }

    /// <summary>Kills a command on c during its write-back, which stalls until the returned process is killed.</summary>
    private async Task<HostProcess> InterruptRecoveryAsync(Window window)
    {
        // The stall counts snapshots, so the backup that the previous recovery started must be over.
        await Cluster.CommandAsync(lab["c"], "job", "run", "nightly", "--wait");
        var (c, stall) = (lab["c"], await StallRestoresAsync());
        var command = c.Start(["holdfast", .. Recover, "--yes"]);
        await lab.UntilAsync(() => Cluster.Hosts.Any(IsRestoring), "a node restores the files");
        await ExpectListedAsync("Running");
        c.Send(command.Id!.Value, Signal.Kill);
        await command.WaitForExitAsync();
        await ExpectListedAsync("Interrupted");
        return stall;

        async Task ExpectListedAsync(string state)
        {
            await window.GoAsync("/disaster-recovery", "Disaster recovery");
            await Assertions
                .Expect(window.Page.GetByRole(AriaRole.Row).Filter(new() { HasText = "Step 4 of 7" }))
                .ToContainTextAsync(state);
        }
    }

    private async Task TypeClusterNameAsync(IPage page) =>
        await page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Textbox)
            .FillAsync((await Cluster.SeeAsync(lab["a"], "cluster")).Text("name"));

    /// <summary>Blocks each restore after it has formatted the disk, until the returned process is killed.</summary>
    private async Task<HostProcess> StallRestoresAsync()
    {
        // fanotify_init and fanotify_mark: opening the pack needs a permission, which ends with the safety copy.
        const string Script = """
            my ($pack, $ready, $vault) = @ARGV;
            my $snapshots = () = glob "$vault/snapshots/*";
            my $group = syscall(300, 4, 0);
            syscall(301, $group, 1, 0x10000, -100, $pack) == 0 or die "fanotify: $!";
            mkdir $ready;
            open my $events, '+<&=', $group or die "open: $!";
            while (sysread($events, my $event, 24)) {
                last if (() = glob "$vault/snapshots/*") > $snapshots;
                syswrite($events, pack('lL', unpack('x16 l', $event), 1));
            }
            sleep;
            """;
        var ready = $"{_directory}.stalled-{Guid.NewGuid():n}";
        var stall = lab.Spare.Start(["perl", "-e", Script, _pack, ready, _directory]);
        await lab.UntilAsync(
            async () => await lab.Spare.ShellAsync($"if test -d {ready}; then echo yes; fi") != "",
            "the pack cannot be opened"
        );
        return stall;
    }

    private async Task<string> StateAsync(LabHost asked) =>
        (await Cluster.RoleAsync(asked, Role)).TryGetProperty("writeBack", out var held) ? held.Text("state") : "";

    private async Task<int> CountStartsAsync() =>
        (await lab["c"].ShellAsync($"cat {Starts}")).Count(letter => letter == '\n');

    /// <summary>Starts a role with a disk on a, and backs its files up with a job.</summary>
    private async Task<string> CreateDiskRoleAsync()
    {
        var a = lab["a"];
        await Cluster.ApplyAsync(
            a,
            $$"""
            roles:
              {{Role}}:
                preferred-owners: [a]
                resources:
                  disk: { type: disk, device: {{Device}}, fence: lease, target: {{Data}} }
                  service: {{Service}}
            ---
            kind: Job
            name: nightly
            run: backup
            user: root
            placement: { with: {{Role}} }
            paths: [{{Data}}]
            vault: {{_directory}}
            password-file: /opt/beats/key
            """
        );
        await lab.OnlineAsync(Role, a);
        var checksums = await FillAsync(a);
        await Cluster.CommandAsync(a, "job", "run", "nightly", "--wait");
        _pack = (await lab.Spare.ShellAsync($"ls -S {_directory}/data/*/* | head -1")).Trim();
        return checksums;
    }

    private async Task RegisterVaultAsync()
    {
        await lab.UntilAsync(
            async () => await Cluster.TryQueryAsync(lab["a"], "policy", "list") is not null,
            "the management service answers"
        );
        await lab["a"].ShellAsync($"holdfast vault set office location={_directory} passwordFile=/opt/beats/key");
    }

    private async Task RunPolicyAsync()
    {
        await RegisterVaultAsync();
        await Cluster.ApplyAsync(
            lab["a"],
            """
            kind: Policy
            name: gold
            user: root
            items: [{ shared-volume: "*" }, { cluster: "*" }]
            vaults: [office]
            schedule: on-demand
            """
        );
        await lab.UntilAsync(async () => (await JobsAsync("gold-")).Count == 3, "the policy has its jobs");
        foreach (var job in await JobsAsync("gold-"))
            await Cluster.CommandAsync(lab["a"], "job", "run", job, "--wait");
        await Cluster.CommandAsync(lab["a"], "policy", "delete", "gold", "--yes");
    }

    private async Task<List<string>> JobsAsync(string prefix) =>
        [
            .. (await Cluster.SeeAsync(lab["a"], "jobs"))
                .EnumerateArray()
                .Select(job => job.Text("name"))
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)),
        ];
}
