using System.Net;
using System.Net.Sockets;
using Holdfast.Demo.Orders;
using Holdfast.Lab;
using Holdfast.Lab.Disks;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Replication;

/// <summary>The members of a healthy database. Synchronous standbys come first.</summary>
internal sealed record Topology(LabHost Primary, IReadOnlyList<LabHost> Standbys, int Synchronous);

/// <summary>PostgreSQL on three lab hosts, seen through SQL from the lab's client, whatever manages it.</summary>
internal abstract class DatabaseSite(LabNetwork lab)
{
    public const int Port = 5432;
    public const string DataMount = "/var/lib/postgresql";

    protected const string AsPostgres = "setpriv --reuid=postgres --regid=postgres --init-groups --";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan QueryLimit = TimeSpan.FromSeconds(10);

    private LabHost? _lastChecked;

    public static string Programs => $"{DemoSite.PostgresFolder}/bin";

    public LabNetwork Lab => lab;

    public IReadOnlyList<LabHost> Hosts => lab.Hosts;

    public PostgresLogin Administrator { get; protected set; } = null!;

    /// <summary>Gets the address that follows the primary; null if clients have to try every member.</summary>
    public virtual IPAddress? FloatingAddress => null;

    /// <summary>Gets what the last failed query or health check found.</summary>
    public string LastProblem { get; protected set; } = "";

    /// <summary>Gives each host a disk for the database, and a second network that no cable fault affects.</summary>
    public static LabOptions Equip(LabOptions options) =>
        options with
        {
            DataDisk = new DataDisk(DataMount, 4L << 30),
            SecondSubnet = "10.78.0.",
        };

    /// <summary>Writes a durable file that only the user <c>postgres</c> can read.</summary>
    public static Task WriteFileAsync(LabHost host, string path, string content) =>
        ShellAsync(host, $"umask 077; cat >{path} <<'END'\n{content}\nEND\nchown postgres {path}; sync -f {path}");

    /// <summary>Powers a host on and starts what its init system would start.</summary>
    public abstract Task BootAsync(LabHost host);

    /// <summary>Waits until there is one primary, and all other members stream from it and have caught up.</summary>
    public async Task<Topology> WaitHealthyAsync()
    {
        Topology? topology = null;
        await WaitAsync(
            async () => (topology = await ObserveAsync()) is not null && await IsReadyAsync(topology),
            "all members are streaming"
        );
        return topology!;
    }

    /// <summary>Runs SQL as the administrator, and retries until it succeeds.</summary>
    /// <returns>The first column of each row.</returns>
    public async Task<List<string>> QueryAsync(LabHost host, string sql)
    {
        List<string>? rows = null;
        await WaitAsync(async () => (rows = await TryQueryAsync(host, sql)) is not null, $"{host.Name} runs '{sql}'");
        return rows!;
    }

    /// <summary>Runs SQL as the administrator once. Returns null if it fails.</summary>
    public Task<List<string>?> TryQueryAsync(LabHost host, string sql)
    {
        var answer = new TaskCompletionSource<List<string>?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lab.Client.Network.StartThread("query", () =>
        {
            try
            {
                var server = new IPEndPoint(IPAddress.Parse(host.Address), Port);
                using var session = PostgresSession.Open(server, Administrator, ConnectLimit, QueryLimit);
                session.Query("set default_transaction_isolation = 'read committed'", QueryLimit); // For standbys.
                answer.SetResult(session.Query(sql, QueryLimit));
            }
            catch (Exception exception) when (exception is SocketException or PostgresException)
            {
                LastProblem = $"{host.Name}: {exception.Message}";
                answer.SetResult(null);
            }
        });
        return answer.Task;
    }

    public async Task WaitAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Waiting.UntilAsync(condition, Limit, what, Poll);
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException($"{timeout.Message}. Last seen: {LastProblem}", timeout);
        }
    }

    /// <summary>Returns the topology if all members are streaming at this moment.</summary>
    public async Task<Topology?> ObserveAsync()
    {
        const string StateQuery = """
            select case when not pg_is_in_recovery() then 'primary'
                else coalesce((select status from pg_stat_wal_receiver), 'disconnected') end
            """;
        const string StandbyQuery = """
            select host(client_addr) || ' ' || (sync_state in ('sync', 'quorum')) from pg_stat_replication
            where state = 'streaming' and pg_current_wal_lsn() - replay_lsn < 1024 * 1024
            """;
        List<LabHost> primaries = [];
        // A login is expensive, so polling starts with the member that failed the last check.
        foreach (var host in Hosts.OrderBy(host => host != _lastChecked).ToList())
        {
            _lastChecked = host;
            if (await TryQueryAsync(host, StateQuery) is not [var state])
                return null;
            if (state == "primary")
                primaries.Add(host);
            else if (state != "streaming")
                return Unhealthy($"{host.Name}: the WAL receiver is {state}");
        }

        if (primaries is not [var primary])
            return Unhealthy($"{primaries.Count} primaries");
        if (await TryQueryAsync(primary, StandbyQuery) is not { } links)
            return null;
        List<LabHost> synchronous = [.. Hosts.Where(host => links.Contains($"{host.Address} true"))];
        var others = Hosts.Where(host => links.Contains($"{host.Address} false"));
        List<LabHost> standbys = [.. synchronous.Union(others)];
        return standbys.Count == Hosts.Count - 1
            ? new Topology(primary, standbys, synchronous.Count)
            : Unhealthy($"{standbys.Count} standbys have caught up with {primary.Name}");
    }

    /// <summary>Whether the manager, too, regards the database as ready for a failover.</summary>
    protected abstract Task<bool> IsReadyAsync(Topology topology);

    /// <summary>Adds the hosts a, b and c to an empty lab, and powers them on.</summary>
    protected async Task AddHostsAsync()
    {
        foreach (var name in (string[])["a", "b", "c"])
            await (await lab.AddHostAsync(name)).PowerOnAsync();
        await RouteClientAsync();
    }

    /// <summary>
    /// Lets the client reach each member's own address over the second network. It then still sees a primary whose
    /// cable is pulled, as an application on that side of a partition would.
    /// </summary>
    protected async Task RouteClientAsync()
    {
        foreach (var host in Hosts)
            await ShellAsync(lab.Client, $"ip route add {host.Address}/32 via {host.SecondAddress}");
    }

    private Topology? Unhealthy(string problem)
    {
        LastProblem = problem;
        return null;
    }
}
