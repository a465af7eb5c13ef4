using Holdfast.Demo.Orders;
using Holdfast.Lab;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Replication;

/// <summary>Streaming replication without a manager: host a is the primary, and its commits wait for host b.</summary>
internal sealed class ManualDatabase(LabNetwork lab) : DatabaseSite(lab)
{
    private const string Data = $"{DataMount}/manual";
    private const string Password = "lab";

    /// <param name="settings">Lines for <c>postgresql.conf</c>.</param>
    public async Task CreateAsync(IEnumerable<string> settings, bool checksums)
    {
        await AddHostsAsync();
        Administrator = new PostgresLogin(
            "postgres",
            "postgres",
            Password,
            await ServerCertificate.InstallAsync(Hosts)
        );
        var primary = Hosts[0];
        await WriteFileAsync(primary, $"{DataMount}/password", Password);
        await ShellAsync(
            primary,
            $"""
            {AsPostgres} {Programs}/initdb -D {Data} -E UTF8 -A scram-sha-256 --pwfile {DataMount}/password {(
                checksums ? "-k" : ""
            )}
            echo 'hostssl all,replication all all scram-sha-256' >{Data}/pg_hba.conf
            cat >>{Data}/postgresql.conf <<'END'
            {string.Join('\n', settings)}
            listen_addresses = '*'
            ssl = on
            ssl_cert_file = '{ServerCertificate.CertificateFile}'
            ssl_key_file = '{ServerCertificate.KeyFile}'
            synchronous_standby_names = 'ANY 1 (b)'
            END
            sync --file-system {Data}
            """
        );
        Start(primary);
        await QueryAsync(primary, "select 1");
        foreach (var standby in Hosts.Skip(1))
        {
            var source =
                $"host={primary.Address} user=postgres password={Password} application_name={standby.Name} "
                + $"sslmode=verify-full sslrootcert={ServerCertificate.CertificateFile}";
            await ShellAsync(
                standby,
                $"{AsPostgres} {Programs}/pg_basebackup -d '{source}' -D {Data} -R -c fast -C -S {standby.Name}"
            );
            Start(standby);
        }

        await WaitHealthyAsync();
    }

    public override async Task BootAsync(LabHost host)
    {
        await host.PowerOnAsync();
        await ShellAsync(host, $"rm -f {Data}/postmaster.pid"); // Its process ID may belong to another process now.
        Start(host);
    }

    protected override Task<bool> IsReadyAsync(Topology topology) => Task.FromResult(topology.Synchronous == 1);

    private static void Start(LabHost host) =>
        host.Start([.. AsPostgres.Split(' '), $"{Programs}/postgres", "-D", Data], log: "postgres");
}
