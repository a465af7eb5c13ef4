using Holdfast.Demo.Orders;
using Holdfast.Demo.Replication;
using Holdfast.Lab;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Database;

/// <summary>Patroni and etcd on each host. Their timing and replication settings are the defaults.</summary>
internal sealed class PatroniDatabase(LabNetwork lab) : DatabaseSite(lab), IManagedDatabase
{
    /// <summary>Patroni's default <c>loop_wait</c>.</summary>
    public static readonly TimeSpan Cycle = TimeSpan.FromSeconds(10);

    private const string ConfigurationFile = $"{DataMount}/patroni.yml";
    private const string Password = "lab";

    public async Task CreateAsync()
    {
        await AddHostsAsync();
        Administrator = new PostgresLogin(
            "postgres",
            "postgres",
            Password,
            await ServerCertificate.InstallAsync(Hosts)
        );
        foreach (var host in Hosts)
        {
            await WriteFileAsync(host, ConfigurationFile, Configuration(host));
            Start(host);
        }

        await WaitHealthyAsync();
    }

    public override async Task BootAsync(LabHost host)
    {
        await host.PowerOnAsync();
        Start(host);
    }

    public async Task SwitchOverAsync(LabHost target)
    {
        var leader = (await WaitHealthyAsync()).Primary;
        var request = $$"""{"leader": "{{leader.Name}}", "candidate": "{{target.Name}}"}""";
        await ShellAsync(
            Lab.Client,
            $"curl -sS --fail-with-body -d '{request}' http://{leader.Address}:8008/switchover"
        );
    }

    protected override async Task<bool> IsReadyAsync(Topology topology)
    {
        var checks = topology
            .Standbys.Select(host => $"{host.Address}:8008/replica")
            .Append($"{topology.Primary.Address}:8008/primary");
        var result = await Lab.Client.RunAsync(["curl", "-sSf", "--fail-early", "-m", "2", .. checks], Limit);
        LastProblem = result.Output;
        return result.ExitCode == 0;
    }

    private void Start(LabHost host)
    {
        var etcd = new Dictionary<string, string>
        {
            ["ETCD_NAME"] = host.Name,
            ["ETCD_DATA_DIR"] = "/var/lib/holdfast/etcd", // The disk on which Holdfast keeps its own.
            ["ETCD_LISTEN_PEER_URLS"] = PeerUrl(host),
            ["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = PeerUrl(host),
            ["ETCD_LISTEN_CLIENT_URLS"] = $"http://{host.Address}:2379",
            ["ETCD_ADVERTISE_CLIENT_URLS"] = $"http://{host.Address}:2379",
            ["ETCD_INITIAL_CLUSTER"] = string.Join(',', Hosts.Select(peer => $"{peer.Name}={PeerUrl(peer)}")),
        };
        host.Start(["etcd"], etcd, log: "etcd");
        var home = new Dictionary<string, string> { ["HOME"] = DataMount };
        host.Start([.. AsPostgres.Split(' '), "patroni", ConfigurationFile], home, log: "patroni");
    }

    private static string PeerUrl(LabHost host) => $"http://{host.Address}:2380";

    // Without use_pg_rewind, a former primary would not rejoin.
    private string Configuration(LabHost host) =>
        $$"""
            scope: orders
            name: {{host.Name}}
            restapi:
              listen: {{host.Address}}:8008
              connect_address: {{host.Address}}:8008
            etcd3:
              hosts: {{string.Join(',', Hosts.Select(peer => $"{peer.Address}:2379"))}}
            bootstrap:
              dcs:
                postgresql:
                  use_pg_rewind: true
              initdb:
                - data-checksums
            postgresql:
              listen: 0.0.0.0:{{Port}}
              connect_address: {{host.Address}}:{{Port}}
              data_dir: {{DataMount}}/patroni
              bin_dir: {{Programs}}
              authentication:
                superuser: { username: postgres, password: {{Password}} }
                replication: { username: replication, password: {{Password}} }
              parameters:
                ssl: "on"
                ssl_cert_file: {{ServerCertificate.CertificateFile}}
                ssl_key_file: {{ServerCertificate.KeyFile}}
              pg_hba:
                - local all all trust
                - hostssl all,replication all all scram-sha-256
            """;
}
