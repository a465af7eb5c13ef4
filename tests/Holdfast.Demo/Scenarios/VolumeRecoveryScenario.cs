using System.Net;
using Holdfast.Demo.Orders;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>A database's disk is overwritten until it has no file system, and one command recovers it from an image.</summary>
internal sealed class VolumeRecoveryScenario : IScenario
{
    private const string Role = "orders";
    private const string Device = $"/dev/shared/{Role}";
    private const string Vault = $"--vault {SharedDirectory}/vault --password-file {SharedDirectory}/password";
    private const string Checksums = "cd /srv/orders/invoices; sha256sum *";

    private static readonly IPEndPoint Server = new(IPAddress.Parse("10.77.0.102"), 5432);

    private static string Programs => $"{DemoSite.PostgresFolder}/bin";

    // The lab's disks cannot be reserved.
    private static string Declaration =>
        $$"""
            roles:
              {{Role}}:
                resources:
                  data: { type: disk, device: {{Device}}, target: /srv/orders, fence: lease }
                  address: { type: ip-address, address: {{Server.Address}}/24 }
                  database:
                    type: process
                    depends-on: [data, address]
                    command: [{{Programs}}/postgres, -D, /srv/orders/postgres, -c, "listen_addresses=*"]
                    user: postgres
                    stop-signal: INT
                    probes: [{ tcp: "{{Server}}", interval: 1s }]
            """;

    public string Name => "volume-recovery";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var disk = await site.Lab.AddSharedDiskAsync(Role, 160 << 20);
        var cluster = await site.CreateClusterAsync();
        var (a, b) = (cluster.Hosts[0], cluster.Hosts[1]);
        using var observer = new Observer(site.Lab);
        observer.Assign(Role, Server.Address);
        observer.Assign(Role, disk);
        site.Say("Starting a database and some files on a shared disk…");
        var checksums = await PrepareDiskAsync(a);
        await cluster.ApplyAsync(a, Declaration);
        var client = new OrdersClient(site.Lab.Client.Network, Server);
        using (client)
            await AnsweredAsync(() => client.Commits);
        var rows = await ReadRowsAsync(site.Lab.Client);

        site.Say("Storing the cluster's manifest and an image of the disk…");
        await ShellAsync(
            a,
            $"""
            head -c 32 /dev/urandom | base64 >{SharedDirectory}/password
            holdfast vault init {Vault}
            holdfast recover protect {Vault}
            holdfast role stop {Role} --wait
            holdfast backup --image {Device} {Vault}
            """
        );

        site.Say("Overwriting the first 24 MiB of the disk with random data…");
        await ShellAsync(
            a,
            $"dd if=/dev/urandom of={Device} bs=1M count=24 oflag=direct conv=fsync; holdfast role start {Role}"
        );
        await Waiting.UntilAsync(
            async () =>
                (await cluster.CommandAsync(b, "events", "--role", Role)).Contains(
                    "has no file system",
                    StringComparison.Ordinal
                ),
            Limit,
            "the role does not fail",
            TimeSpan.FromMilliseconds(200)
        );

        var recover = $"holdfast recover volume {Role} {Vault} --yes";
        site.Say($"The role cannot start. {recover}");
        var started = BootClock.Now;
        site.Say(await ShellAsync(b, recover));
        var recovered = await ReadRowsAsync(site.Lab.Client);
        var took = BootClock.Now - started;

        Check(recovered == rows, $"the table's row count and checksum were {rows}, and are {recovered}");
        Check(await ShellAsync(await cluster.WaitOnlineAsync(Role), Checksums) == checksums, "the files differ");
        Check(await client.FindDamageAsync() is null, "amcheck found damage");
        site.Say($"All {rows.Split('|')[0]} rows and all files are as they were.");
        return new(took, (await client.FindLostAsync()).Count, observer.DoubleActive(Role));
    }

    private static Task<string> PrepareDiskAsync(LabHost host) =>
        ShellAsync(
            host,
            $"""
            cd /
            mkdir -p /srv/orders
            mount {Device} /srv/orders
            install -d -o postgres -g postgres -m 700 /srv/orders/postgres
            setpriv --reuid=postgres --regid=postgres --init-groups {Programs}/initdb -D /srv/orders/postgres -A trust -U postgres --no-locale -E UTF8 --no-sync >/dev/null
            echo 'host all all all trust' >>/srv/orders/postgres/pg_hba.conf
            mkdir /srv/orders/invoices
            for number in 1 2 3 4; do head -c 1M /dev/urandom >/srv/orders/invoices/$number; done
            ({Checksums})
            umount /srv/orders
            """
        );

    private static async Task<string> ReadRowsAsync(LabHost client)
    {
        const string Query = "select count(*), md5(string_agg(id || ' ' || at, ',' order by id)) from orders";
        string[] psql = [$"{Programs}/psql", "-h", $"{Server.Address}", "-U", "postgres", "-XAtc", Query];
        CommandResult result = null!;
        await Waiting.UntilAsync(
            async () => (result = await client.RunAsync(psql, Limit)).ExitCode == 0,
            Limit,
            "the database does not answer",
            TimeSpan.FromMilliseconds(200)
        );
        return result.Output.Trim();
    }
}
