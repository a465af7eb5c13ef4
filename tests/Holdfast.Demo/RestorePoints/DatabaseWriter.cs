using System.Globalization;
using System.Net;
using Holdfast.Demo.Orders;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>PostgreSQL with its data and WAL on two ext4 disks, which cannot take snapshots.</summary>
internal sealed class DatabaseWriter(LabCluster cluster, OrdersClient client) : IRecordWriter
{
    public const string Name = "orders";
    public const string DataDisk = "data";
    public const string WalDisk = "wal";

    private const string Data = "/srv/orders";
    private const string Wal = "/srv/orders-wal";

    public static IPEndPoint Server { get; } = new(IPAddress.Parse("10.77.0.102"), 5432);

    public string Role => Name;

    public string Storage => Name;

    public string Directory => Data;

    private static string Programs => $"{DemoSite.PostgresFolder}/bin";

    private static string Connection => $"-h {Server.Address} -U postgres";

    // The small buffers and WAL make the server rewrite its files and recycle segments while a backup reads them.
    private static string Declaration =>
        $$"""
            roles:
              {{Name}}:
                resources:
                  data: { type: disk, device: /dev/shared/{{DataDisk}}, target: {{Data}}, fence: lease }
                  wal: { type: disk, device: /dev/shared/{{WalDisk}}, target: {{Wal}}, fence: lease }
                  address: { type: ip-address, address: {{Server.Address}}/24 }
                  database:
                    type: process
                    depends-on: [data, wal, address]
                    command: [{{Programs}}/postgres, -D, {{Data}}/postgres, -h, "*", -c, shared_buffers=1MB,
                      -c, min_wal_size=2MB, -c, max_wal_size=2MB]
                    user: postgres
                    stop-signal: INT
                    probes: [{ tcp: "{{Server}}", interval: 1s, timeout: 10s }]
            """;

    public static async Task CreateAsync(LabCluster cluster, LabHost host)
    {
        await ShellAsync(
            host,
            $"""
            cd /
            mkdir -p {Data} {Wal}
            mount /dev/shared/{DataDisk} {Data}
            mount /dev/shared/{WalDisk} {Wal}
            install -d -o postgres -g postgres -m 700 {Data}/postgres {Wal}/postgres
            setpriv --reuid=postgres --regid=postgres --init-groups {Programs}/initdb -D {Data}/postgres \
              --waldir {Wal}/postgres --wal-segsize 1 -A trust -U postgres --no-locale -E UTF8 --no-sync >/dev/null
            echo 'host all all all trust' >>{Data}/postgres/pg_hba.conf
            umount {Data} {Wal}
            """
        );
        await cluster.ApplyAsync(host, Declaration);
    }

    public Task<long> ReadAcknowledgedAsync(LabHost host) => Task.FromResult(Acknowledged().Max());

    public async Task<long> CheckRecoveredAsync(LabHost host)
    {
        await CheckFileSystemsAsync(host);
        await cluster.CommandAsync(host, "role", "start", Name, "--wait");
        var outside = cluster.Lab.Client;
        await Waiting.UntilAsync(
            async () =>
                (await outside.RunAsync(["sh", "-c", $"{Programs}/pg_isready {Connection}"], Limit)).ExitCode == 0,
            Limit,
            "the recovered database accepts connections",
            TimeSpan.FromMilliseconds(200)
        );
        await ShellAsync(outside, $"{Programs}/pg_amcheck {Connection} --all --install-missing --heapallindexed");
        var rows = await ShellAsync(outside, $"{Programs}/psql {Connection} -XAtc 'select id from orders'");
        await cluster.CommandAsync(host, "role", "stop", Name, "--wait");

        var present = rows.Split('\n').Select(Parse).ToHashSet();
        var last = present.Max();
        var missing = Acknowledged().Where(number => number < last).Except(present).ToList();
        Check(missing.Count == 0, $"the table has row {last}, but lacks rows {string.Join(", ", missing.Take(10))}");
        return last;
    }

    private static Task<string> CheckFileSystemsAsync(LabHost host) =>
        ShellAsync(
            host,
            $"for disk in {DataDisk} {WalDisk}; do blockdev --flushbufs /dev/shared/$disk; e2fsck -fn /dev/shared/$disk; done"
        );

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);

    private IEnumerable<long> Acknowledged() =>
        client.Commits.Where(commit => commit.IsGood).Select(commit => Parse(commit.Reply!));
}
