using System.Text.Json;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Disks;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>
/// All hosts and disks of a cluster are destroyed. It is rebuilt on hosts with other names, addresses and devices, with
/// the commands on the vault's recovery sheet. The first rebuild goes back too far, and the second forward again.
/// </summary>
internal sealed class RebuildScenario : IScenario
{
    private const int Records = 100;
    private const long DiskBytes = 384 << 20; // A fleet server keeps 256 MiB free.
    private const string Profile = "wan";
    private const string Management = "10.77.0.200/24";
    private const string Sheet = $"{SharedDirectory}/sheet";
    private const string UseSheet = $"eval \"$(grep '^    export HOLDFAST_' {Sheet})\"";

    // The lab's disks cannot be reserved.
    private const string Roles = """
        roles:
          invoices:
            resources:
              disk: { type: disk, device: /dev/shared/invoices, target: /srv/invoices, fence: lease }
              app: { type: process, command: [sleep, infinity], depends-on: [disk] }
          fleet:
            resources:
              disk: { type: disk, device: /dev/shared/fleet, target: /srv/fleet, fence: lease }
              address: { type: ip-address, address: 10.77.0.201/24 }
              server: { type: fleet-server, path: /srv/fleet, depends-on: [disk, address] }
        """;

    // The disaster guide's policy, with retention. The lab's hosts share this machine's root file system, so their
    // machine backups exclude nearly all of it.
    private const string Policies = """
        kind: Policy
        name: disaster
        user: root
        items:
          - cluster: "*"
          - machine: "*"
            exclude: ["/*", "!/.holdfast*", "!/usr", "/usr/*", "!/usr/share", "/usr/share/*", "!/usr/share/base-files"]
          - shared-volume: "*"
          - database: "*"
        vaults: [office]
        schedule: on-demand
        retention: { keep: { within: 30d } }
        ---
        kind: Policy
        name: machines
        fleet: [{ machines: "*", paths: [/srv/records] }]
        vaults: [office]
        schedule: on-demand
        """;

    private static readonly string[] Disks = ["invoices", "files", "fleet"];
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public string Name => "rebuild";

    public LabOptions Equip(LabOptions lab) => lab with { DataDisk = new DataDisk("/var/lib/postgresql", 1L << 30) };

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var web = await site.Lab.AddHostAsync("web");
        await web.PowerOnAsync();
        var former = await CreateServicesAsync(site);
        var password = await ShellAsync(former.Hosts[0], "holdfast database credentials orders --password");
        var tooEarly = await WriteAndBackUpAsync(site, former, web, password);

        site.Say("Destroying all hosts and disks, and creating a cluster of x, y and z…");
        await Task.WhenAll(former.Hosts.Select(host => host.PowerOffAsync()));
        List<StableImage> disks = [];
        foreach (var name in Disks)
            disks.Add(await site.Lab.AddSharedDiskAsync($"new-{name}", DiskBytes));
        LabHost[] hosts =
        [
            await site.Lab.AddHostAsync("x"),
            await site.Lab.AddHostAsync("y"),
            await site.Lab.AddHostAsync("z"),
        ];
        var cluster = await LabCluster.CreateAsync(
            site.Lab,
            hosts,
            site.Options.Profile ?? Profile,
            management: Management
        );
        foreach (var name in Disks.SelectMany(name => new[] { name, $"new-{name}" }))
            await ShellAsync(hosts[0], $"dd if=/dev/zero of=/dev/shared/{name} bs=1M count=8 oflag=direct conv=fsync");
        using var observer = new Observer(site.Lab);
        observer.Assign(Disks[0], disks[0]);

        var devices = string.Join(',', Disks.Select(name => $"{name}/disk=/dev/shared/new-{name}"));
        var rebuild = $"{await FindOnSheetAsync(hosts[0], "restore")} --yes --devices {devices}";
        var plain = await TimePlainRestoresAsync(hosts[0]);
        var first = await TimeAsync($"{rebuild} --as-of {tooEarly:O}");
        var tables = await UntilAsync(site.Lab.Client, Sql(password, "select to_regclass('records') is null"));
        Check(tables.Trim() == "t", "the first rebuild did not go back to before the table");

        site.Say("That was too far: the database lacks its table. Rebuilding again…");
        await ShellAsync(
            hosts[0],
            $"for role in {string.Join(' ', Disks)} orders; do holdfast role stop $role --wait; done"
        );
        var took = await TimeAsync($"{rebuild} --overwrite --no-safety-copy");
        site.Say(
            $"One command for each rebuild. They took {first.TotalSeconds:0.0} s and {took.TotalSeconds:0.0} s, "
                + $"and plain restores of the same data {plain.TotalSeconds:0.0} s."
        );

        await ShellAsync(web, "rm -r /srv/records; holdfast fleet restore latest /srv/restored");
        var lost =
            await CountLostAsync(cluster, password)
            + CountLost(await ShellAsync(web, "cat /srv/restored/srv/records/*"));
        site.Say($"{lost} records are lost. Backing up again, and declaring the rebuild complete…");
        await CheckBackupsAsync(cluster, web);

        var primary = await cluster.WaitOnlineAsync("orders");
        await UntilAsync(primary, "holdfast database status orders | head -1 | grep -w healthy");
        site.Say($"Cutting the power of {primary.Name}, which has the database's primary…");
        await primary.PowerOffAsync();
        await UntilAsync(site.Lab.Client, Sql(password, "insert into records values (0)"));
        lost += await CountLostAsync(cluster, password);
        return new(took, lost, observer.DoubleActive(Disks[0]))
        {
            Figures = new Dictionary<string, double>
            {
                ["commands"] = 1,
                ["firstRebuildMs"] = Math.Round(first.TotalMilliseconds),
                ["plainRestoresMs"] = Math.Round(plain.TotalMilliseconds),
            },
        };

        async Task<TimeSpan> TimeAsync(string command)
        {
            var started = BootClock.Now;
            site.Say(command);
            site.Say(await ShellAsync(hosts[0], $"{UseSheet}; {command}"));
            return BootClock.Now - started;
        }
    }

    /// <summary>Returns the command of the sheet's step whose description ends with these words.</summary>
    private static Task<string> FindOnSheetAsync(LabHost host, string words) =>
        ShellAsync(host, $"sed -n 's/^[0-9].* {words}: //p' {Sheet} | grep ^holdfast");

    private static async Task<TimeSpan> TimePlainRestoresAsync(LabHost host)
    {
        var started = BootClock.Now;
        await ShellAsync(
            host,
            $"""
            {UseSheet}
            for disk in invoices files; do holdfast restore latest --path /srv/$disk --target /srv/plain/$disk; done
            holdfast database restore orders --target /srv/plain/orders
            holdfast restore latest --vault $HOLDFAST_VAULT/fleet/web --target /srv/plain/web
            """
        );
        var took = BootClock.Now - started;
        await ShellAsync(host, "rm -r /srv/plain");
        return took;
    }

    private static async Task<LabCluster> CreateServicesAsync(ScenarioSite site)
    {
        foreach (var name in Disks)
            await site.Lab.AddSharedDiskAsync(name, DiskBytes);
        var cluster = await site.CreateClusterAsync(Profile, Management);
        site.Say("Starting a role with a disk, a shared volume, a replicated database and a fleet server…");
        await cluster.ApplyAsync(cluster.Hosts[0], Roles);
        await ShellAsync(
            cluster.Hosts[0],
            $"""
            holdfast volume create files --device /dev/shared/files --path /srv/files --fence lease --wait
            holdfast database create orders --nodes a,b,c --address 10.77.0.101/24 --parameter shared_buffers=16MB
            holdfast vault create office location={SharedDirectory}/vault
            holdfast vault sheet office >{Sheet}
            holdfast vault sheet office --saved
            """
        );
        return cluster;
    }

    /// <returns>A time before the database had its records.</returns>
    private static async Task<DateTimeOffset> WriteAndBackUpAsync(
        ScenarioSite site,
        LabCluster cluster,
        LabHost web,
        string password
    )
    {
        site.Say($"Writing {Records} numbered records to each, and backing them up…");
        var admin = cluster.Hosts[0];
        var token = (await cluster.QueryAsync(admin, "fleet", "add", web.Name)).GetProperty("token").GetString();
        await ShellAsync(web, $"holdfast fleet enroll {token}; {WriteRecords("/srv")}");
        await ShellAsync(
            await cluster.WaitOnlineAsync("invoices"),
            $"{WriteRecords("/srv/invoices")}; {WriteRecords("/srv/files")}"
        );
        await Waiting.UntilAsync(
            async () =>
            {
                // The policy finds its items in the inventory, which may lag behind.
                await cluster.ApplyAsync(admin, Policies);
                return (await JobsAsync(cluster)).Count(job => job.Kind is "backup" or "database")
                    == Disks.Length + cluster.Hosts.Count + 2;
            },
            Limit,
            "the policy has a job for each disk and node, and two for the database",
            Interval
        );

        // The fleet server's disk gets no backup, so the server must return from its off-site copies.
        await BackUpAsync(cluster, web, job => !job.StartsWith("disaster-fleet-", StringComparison.Ordinal));
        await Waiting.UntilAsync(
            async () =>
                await cluster.SeeAsync(admin, "fleet") is var fleet
                && HasTime(fleet.GetProperty("server"), "recordsCopied")
                && HasTime(fleet.GetProperty("machines")[0], "lastCopy"),
            Limit,
            "the fleet has its off-site copies",
            Interval
        );

        // These rows are only in the WAL.
        var before = TimeProvider.System.GetUtcNow();
        await ShellAsync(
            site.Lab.Client,
            Sql(password, $"create table records as select generate_series(1, {Records}) id")
        );
        var segment = await ShellAsync(site.Lab.Client, Sql(password, "select pg_walfile_name(pg_switch_wal())"));
        await UntilAsync(
            site.Lab.Client,
            Sql(password, $"select last_archived_wal >= '{segment}' from pg_stat_archiver") + " | grep -x t"
        );
        var wal = (await JobsAsync(cluster)).Single(job => job.Name.EndsWith("-log", StringComparison.Ordinal));
        await ShellAsync(admin, $"holdfast job run {wal.Name} --wait");
        return before;
    }

    private static async Task CheckBackupsAsync(LabCluster cluster, LabHost web)
    {
        var jobs = await JobsAsync(cluster);
        Check(
            jobs.Exists(job => job.IsPaused)
                && jobs.TrueForAll(job => job.IsPaused == (job.Kind is "prune" or "check")),
            $"exactly the prune and check jobs must be paused: {string.Join(", ", jobs)}"
        );
        Check(await IsFleetPausedAsync(), "the fleet's retention is not paused");
        await ShellAsync(web, WriteRecords("/srv"));
        await BackUpAsync(cluster, web, _ => true);

        // A second database of this name would make the restore ambiguous.
        await ShellAsync(
            cluster.Hosts[0],
            $"{UseSheet}; holdfast database restore orders --target /srv/check --dry-run"
        );
        var complete = await FindOnSheetAsync(cluster.Hosts[0], "resume pruning");
        await ShellAsync(cluster.Hosts[0], $"{UseSheet}; {complete} --yes");
        Check(!(await JobsAsync(cluster)).Exists(job => job.IsPaused), "a job is still paused");
        Check(!await IsFleetPausedAsync(), "the fleet's retention is still paused");

        async Task<bool> IsFleetPausedAsync() =>
            HasTime((await cluster.SeeAsync(cluster.Hosts[0], "fleet")).GetProperty("server"), "retentionPausedSince");
    }

    private static bool HasTime(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var time) && time.GetString() is not null;

    private static async Task BackUpAsync(LabCluster cluster, LabHost web, Func<string, bool> isWanted)
    {
        var admin = cluster.Hosts[0];
        await ShellAsync(admin, $"holdfast fleet backup {web.Name}");
        await ShellAsync(web, "holdfast fleet run");
        var run = (await cluster.QueryAsync(admin, "fleet", "show", web.Name)).GetProperty("runs")[0];
        Check(run.GetProperty("state").ValueEquals("completed"), $"the backup of {web.Name} did not complete: {run}");
        foreach (
            var job in (await JobsAsync(cluster)).Where(job =>
                job.Kind is "backup" or "database" or "manifest" && isWanted(job.Name)
            )
        )
            await ShellAsync(admin, $"holdfast job run {job.Name} --wait");
    }

    private static async Task<int> CountLostAsync(LabCluster cluster, string password)
    {
        LabHost? owner = null;
        await Waiting.UntilAsync(
            async () => (owner = await cluster.OwnerAsync("invoices")) is { IsOn: true },
            Limit,
            "role invoices is online",
            Interval
        );
        return CountLost(await ShellAsync(owner!, "cat /srv/invoices/records/*"))
            + CountLost(await UntilAsync(owner!, "cat /srv/files/records/*"))
            + CountLost(await UntilAsync(cluster.Lab.Client, Sql(password, "select id from records")));
    }

    private static int CountLost(string lines) =>
        Enumerable.Range(1, Records).Select(number => $"{number}").Except(lines.Split('\n')).Count();

    private static async Task<List<(string Name, string Kind, bool IsPaused)>> JobsAsync(LabCluster cluster) =>
        [
            .. from job in (await cluster.SeeAsync(cluster.Hosts[0], "jobs")).EnumerateArray()
            select (
                job.GetProperty("name").GetString()!,
                job.GetProperty("kind").GetString()!,
                job.GetProperty("status").ValueEquals("paused")
            ),
        ];

    private static string WriteRecords(string parent) =>
        $"mkdir -p {parent}/records; for n in $(seq {Records}); do echo $n >{parent}/records/$n; done";

    private static string Sql(string password, string statement) =>
        $"PGCONNECT_TIMEOUT=3 PGPASSWORD={password} {DemoSite.PostgresFolder}/bin/psql -h 10.77.0.101 "
        + $"-U holdfast_admin -XAtc \"{statement}\" postgres";

    private static Task<string> UntilAsync(LabHost host, string command) =>
        ShellAsync(host, $"for try in $(seq 40); do if {command}; then exit; fi; sleep 1; done; false");
}
