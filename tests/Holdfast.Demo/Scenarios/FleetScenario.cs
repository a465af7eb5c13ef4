using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>
/// A Holdfast machine and a restic machine back up before and after a power cut of the node that has the management
/// service and the fleet server. The restic machine is then refused a deletion and the other's vault, and both restore.
/// </summary>
internal sealed class FleetScenario : IScenario
{
    private const string Role = "fleet";
    private const string Address = "10.77.0.201";
    private const string Url = $"https://{Address}:7410";
    private const string Data = "/srv/data";
    private const string ScriptDirectory = "/opt/holdfast-fleet";
    private const string Script = $"sh {ScriptDirectory}/holdfast-fleet.sh";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    // The lab's disks cannot be reserved.
    private static readonly string Server = $$"""
        roles:
          {{Role}}:
            resources:
              disk: { type: disk, device: /dev/shared/{{Role}}, target: /srv/fleet, fence: lease }
              address: { type: ip-address, address: {{Address}}/24 }
              server: { type: fleet-server, path: /srv/fleet, depends-on: [disk, address] }
        """;

    private static readonly string Policy = $$"""
        kind: Policy
        name: office
        fleet: [{ machines: "*", paths: [{{Data}}] }]
        schedule: on-demand
        """;

    public string Name => "fleet";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var restic = Environment.GetEnvironmentVariable("RESTIC") ?? "/usr/local/lib/holdfast-tests/fleet/bin/restic";
        Check(File.Exists(restic), "set RESTIC to the path of restic 0.17 or later");
        File.Copy(restic, Path.Join(site.SharedPath, "restic"));

        var disk = await site.Lab.AddSharedDiskAsync(Role, 512 << 20);
        var cluster = await site.CreateClusterAsync(profile: "standard", management: "10.77.0.200/24");
        using var observer = new Observer(site.Lab);
        observer.Assign(Role, disk);
        var first = await cluster.WaitOnlineAsync("management");
        var admin = cluster.Hosts.First(host => host != first);
        await cluster.ApplyAsync(admin, Server);
        if (await cluster.WaitOnlineAsync(Role) != first)
            await cluster.MoveAsync(admin, Role, first.Name);
        await AnswersAsync(cluster, admin, "fleet");
        await AnswersAsync(cluster, admin, "policy");

        site.Say("Enrolling web, which runs Holdfast, and laptop, which runs restic…");
        var machines = await EnrollAsync(site, cluster, admin);
        await cluster.ApplyAsync(admin, Policy);
        List<Backup> backups = [];
        foreach (var machine in machines)
            backups.Add(await BackUpAsync(cluster, admin, machine));

        site.Say(
            $"Both are backed up. Cutting the power of {first.Name}, which has the management service and the fleet server…"
        );
        var cut = BootClock.Now;
        await first.PowerOffAsync();
        await Waiting.UntilAsync(
            async () => await StatusOfAsync(machines[1], "GET", "laptop/config") == "200",
            Limit,
            "the fleet server answers again",
            Interval
        );
        var outage = BootClock.Now - cut;
        site.Say($"The machines reach the server again after {outage.TotalSeconds:0.0} s. Backing up again…");
        await AnswersAsync(cluster, admin, "fleet");
        foreach (var machine in machines)
            backups.Add(await BackUpAsync(cluster, admin, machine));

        await CheckIsolationAsync(site, machines[1], backups);
        var lost = 0;
        foreach (var backup in backups)
            lost += await IsRestoredAsync(backup) ? 0 : 1;
        site.Say($"{backups.Count - lost} of {backups.Count} backups restore with the same checksums.");
        return new(outage, lost, observer.DoubleActive(Role))
        {
            Figures = new Dictionary<string, double> { ["snapshots"] = backups.Count },
        };
    }

    private static Task AnswersAsync(LabCluster cluster, LabHost admin, string group) =>
        Waiting.UntilAsync(
            async () => (await cluster.TryCommandAsync(admin, group, "list")).ExitCode == 0,
            Limit,
            $"'holdfast {group} list' succeeds",
            Interval
        );

    private static async Task<Machine[]> EnrollAsync(ScenarioSite site, LabCluster cluster, LabHost admin)
    {
        var (web, laptop) = (await site.Lab.AddHostAsync("web"), await site.Lab.AddHostAsync("laptop"));
        await web.PowerOnAsync();
        await laptop.PowerOnAsync();
        var token = (await cluster.QueryAsync(admin, "fleet", "add", web.Name)).GetProperty("token").GetString();
        await ShellAsync(web, $"holdfast fleet enroll {token}");
        await ShellAsync(
            admin,
            $"cd {SharedDirectory}; holdfast fleet add {laptop.Name} --client shell --restic $PWD/restic "
                + "--restic-sha256 $(sha256sum restic | cut -c-64)"
        );
        await ShellAsync(laptop, $"sh {SharedDirectory}/holdfast-fleet.sh install");
        return [new(web, "holdfast fleet"), new(laptop, Script)];
    }

    private static async Task<Backup> BackUpAsync(LabCluster cluster, LabHost admin, Machine machine)
    {
        var name = machine.Host.Name;
        var checksums = await ShellAsync(
            machine.Host,
            $"mkdir -p {Data}; cd {Data}; head -c 8M /dev/urandom >$(mktemp -p .); sha256sum -- *"
        );
        await cluster.CommandAsync(admin, "fleet", "backup", name);
        await ShellAsync(machine.Host, $"{machine.Client} run");
        var run = (await cluster.QueryAsync(admin, "fleet", "show", name)).GetProperty("runs")[0];
        Check(run.GetProperty("state").ValueEquals("completed"), $"the backup of {name} did not complete: {run}");
        return new(machine, run.GetProperty("snapshot").GetString()!, checksums);
    }

    private static async Task CheckIsolationAsync(ScenarioSite site, Machine laptop, List<Backup> backups)
    {
        var own = $"laptop/snapshots/{backups.First(backup => backup.Machine == laptop).Snapshot}";
        var other = $"web/snapshots/{backups.First(backup => backup.Machine != laptop).Snapshot}";
        var deletion = await StatusOfAsync(laptop, "DELETE", own);
        Check(deletion == "403", $"deleting its own snapshot was answered with {deletion}");
        Check(await StatusOfAsync(laptop, "GET", own) == "200", "laptop cannot read its own snapshot");
        var reading = await StatusOfAsync(laptop, "GET", other);
        Check(reading is "401" or "403", $"reading a snapshot of web was answered with {reading}");
        site.Say($"laptop may neither delete its own snapshot (HTTP {deletion}) nor read one of web (HTTP {reading}).");
    }

    /// <summary>Sends a request of restic's REST protocol with the restic machine's credential.</summary>
    private static Task<string> StatusOfAsync(Machine laptop, string method, string path) =>
        ShellAsync(
            laptop.Host,
            $"cd {ScriptDirectory}; curl -s -m 5 --connect-timeout 1 --cacert ca.pem -u laptop:$(cat credential) "
                + $"-X {method} -o /dev/null -w '%{{http_code}}' {Url}/vaults/{path} || true"
        );

    private static async Task<bool> IsRestoredAsync(Backup backup)
    {
        var (host, target) = (backup.Machine.Host, $"/srv/restored-{backup.Snapshot}");
        await ShellAsync(host, $"rm -rf {Data}; {backup.Machine.Client} restore {backup.Snapshot} {target}");
        return await ShellAsync(host, $"cd {target}{Data}; sha256sum -- *") == backup.Checksums;
    }

    /// <param name="Client">The command that has the verbs run and restore.</param>
    private sealed record Machine(LabHost Host, string Client);

    private sealed record Backup(Machine Machine, string Snapshot, string Checksums);
}
