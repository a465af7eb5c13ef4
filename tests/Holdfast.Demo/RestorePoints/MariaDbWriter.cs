using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>The shop's MariaDB, which has a database item in the policy.</summary>
internal sealed class MariaDbWriter : IRecordWriter
{
    private static string Target => $"{SharedDirectory}/restored-mariadb";

    public string Role => ShopRole.Name;

    public string Storage => ShopRole.Name;

    public string Directory => ShopRole.MariaDbData;

    public string JobKind => "database";

    public string RecoveryCommand(string snapshot) =>
        $"holdfast database restore {Storage} --base {snapshot} --vault {PolicyBackups.Vault} --target {Target}";

    public Task<long> ReadAcknowledgedAsync(LabHost host) => ShopRole.ReadAcknowledgedAsync(host, "mariadb");

    public async Task<long> CheckRecoveredAsync(LabHost host) =>
        ShopRole.ParseLastRecord(
            await ShellAsync(
                host,
                $$"""
                {{ShopRole.Server}} {{ShopRole.ServerOptions}} --skip-networking --datadir={{Target}} \
                  --socket={{Target}}.sock >{{Target}}.log 2>&1 &
                trap "kill $!; wait; rm -r {{Target}}" EXIT
                sql() { mariadb --no-defaults --socket={{Target}}.sock --skip-column-names shop -e "$1"; }
                until sql 'do 1' 2>/dev/null; do kill -0 $!; sleep 0.2; done
                sql 'check table records extended' | grep 'status.OK$'
                sql '{{ShopRole.LastRecord}}'
                """
            )
        );
}
