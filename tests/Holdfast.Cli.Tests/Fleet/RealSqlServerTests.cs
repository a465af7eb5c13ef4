using Holdfast.Contracts.Jobs;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>Needs root, sqlcmd, a server that shares /tmp, and a sysadmin in SQLCMDUSER and SQLCMDPASSWORD.</summary>
[Tier(Tier.Integration), Area(Area.SqlServer), Slow]
public sealed class RealSqlServerTests(FleetSite site) : IClassFixture<FleetSite>
{
    private static readonly string Instance = Environment.GetEnvironmentVariable("HOLDFAST_TEST_SQLSERVER") ?? "";

    [SqlServerFact]
    public async Task Each_snapshot_restores_by_itself_also_after_another_tool_broke_the_chain()
    {
        using var machine = await TestMachine.EnrolledAsync(site, "holdfast", allow: true);
        var name = $"holdfast_{machine.Name}";
        TestProcess.Run("chmod", "a+rwx", machine.Temp.Path, machine.Data).Succeeded();
        Query($"CREATE DATABASE {name}; ALTER DATABASE {name} SET RECOVERY FULL");
        try
        {
            Query($"CREATE TABLE {name}.dbo.t (n int)");
            await InsertAndBackUpAsync(takesFull: true);
            Assert.Empty(Directory.GetFiles(machine.Data, "*.trn"));
            await InsertAndBackUpAsync(takesFull: false);
            var time = Query(
                "WAITFOR DELAY '00:00:02'; SELECT CONVERT(char(19), GETDATE(), 126); WAITFOR DELAY '00:00:02'"
            );
            var third = await InsertAndBackUpAsync(takesFull: false, differentialEvery: "1s");
            Assert.Single(Directory.GetFiles(machine.Data, "*.dif"));
            Query($"BACKUP LOG {name} TO DISK = '{machine.Temp["other.trn"]}'");
            await InsertAndBackUpAsync(takesFull: true);
            Query($"BACKUP DATABASE {name} TO DISK = '{machine.Temp["other.bak"]}'");
            var fifth = await InsertAndBackUpAsync(takesFull: true);

            Assert.Equal("2", await RestoreAndCountAsync(third, $"'{time}'"));
            Assert.Equal("3", await RestoreAndCountAsync(third, "NULL"));
            Assert.Equal("5", await RestoreAndCountAsync(fifth, "NULL"));
        }
        finally
        {
            Query($"DROP DATABASE IF EXISTS {name}; EXEC msdb.dbo.sp_delete_database_backuphistory '{name}'");
        }

        async Task<string> InsertAndBackUpAsync(bool takesFull, string differentialEvery = "1d")
        {
            Query($"INSERT {name}.dbo.t VALUES (1)");
            var before = Directory.GetFiles(machine.Data, "*.bak");
            Dictionary<string, string> settings = new()
            {
                ["database"] = name,
                ["instance"] = Instance,
                ["differential-every"] = differentialEvery,
            };
            var job = machine.Job() with { Kind = SqlServerSource.FleetKind, SqlServer = settings };
            var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(job));
            Assert.Equal(takesFull, !before.Contains(Assert.Single(Directory.GetFiles(machine.Data, "*.bak"))));
            return snapshot;
        }

        async Task<string> RestoreAndCountAsync(string snapshot, string stopAt)
        {
            Query($"DROP DATABASE {name}");
            var (data, script) = (machine.Data, Path.Join(machine.Data, "restore.sql"));
            Array.ForEach(Directory.GetFiles(data), File.Delete);
            (await machine.RunAsync("restore", $"{snapshot}:{data}", data)).Succeeded();
            File.WriteAllText(
                script,
                File.ReadAllText(script).Replace("datetime = NULL", $"datetime = {stopAt}", StringComparison.Ordinal)
            );
            Sqlcmd("-i", script);
            return Query($"SELECT COUNT(*) FROM {name}.dbo.t");
        }
    }

    private static string Query(string sql) => Sqlcmd("-Q", $"SET NOCOUNT ON; {sql}");

    private static string Sqlcmd(string option, string value)
    {
        var result = TestProcess.Run("sqlcmd", "-b", "-x", "-C", "-h", "-1", "-S", Instance, option, value);
        result.Succeeded();
        return result.Output.Trim();
    }

    private sealed class SqlServerFactAttribute : FactAttribute
    {
        public SqlServerFactAttribute() =>
            Skip = Instance.Length == 0 ? "Needs a SQL Server in HOLDFAST_TEST_SQLSERVER." : null;
    }
}
