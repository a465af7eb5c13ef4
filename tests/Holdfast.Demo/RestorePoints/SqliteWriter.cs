using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>The shop's SQLite database, which the file backup of its disk covers.</summary>
internal sealed class SqliteWriter : IRecordWriter
{
    private static string Target => $"{SharedDirectory}/restored-sqlite";

    public string Role => ShopRole.Name;

    public string Storage => ShopRole.Name;

    public string Directory => ShopRole.Mount;

    public string RecoveryCommand(string snapshot) =>
        $"holdfast restore {snapshot}:{Directory} --vault {PolicyBackups.Vault} --target {Target}";

    public Task<long> ReadAcknowledgedAsync(LabHost host) => ShopRole.ReadAcknowledgedAsync(host, "sqlite");

    public async Task<long> CheckRecoveredAsync(LabHost host) =>
        ShopRole.ParseLastRecord(
            await ShellAsync(
                host,
                $"""
                sqlite3 {Target}/{ShopRole.SqliteFile} 'pragma integrity_check' | grep -x ok
                sqlite3 {Target}/{ShopRole.SqliteFile} '{ShopRole.LastRecord}'
                """
            )
        );
}
