using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

/// <summary>The role has no disk: its data is in a directory of its only node.</summary>
[Tier(Tier.Lab), Area(Area.MySql), Slow]
public sealed class MySqlRewindTests(MySqlRewindTests.MySqlLab lab) : IClassFixture<MySqlRewindTests.MySqlLab>
{
    private const string Programs = "/usr/local/lib/holdfast-tests/mysql/bin";

    private static bool IsInstalled => File.Exists($"{Programs}/mysqld");

    [MySqlClusterFact]
    public Task Repeated_rewinds_give_the_rows_of_each_time() => lab.RewindRepeatedlyAsync($"--programs {Programs}");

    public sealed class MySqlClusterFactAttribute : FactAttribute
    {
        public MySqlClusterFactAttribute() =>
            Skip = IsInstalled ? ClusterFactAttribute.Problem : $"MySQL is not in {Programs}.";
    }

    public sealed class MySqlLab : ShopLab
    {
        private const string Options = $"--no-defaults --datadir={Data} --innodb-redo-log-capacity=16M";

        protected override string Initialization =>
            $"install -d -o nobody {Data}; {Programs}/mysqld {Options} --user=nobody --initialize-insecure";

        protected override string Server =>
            $"user: nobody, command: [{Programs}/mysqld, {Options.Replace(" ", ", ", StringComparison.Ordinal)}, "
            + $"--socket={Data}/mysql.sock, --skip-networking, --mysqlx=off, --plugin-load-add=mysql_clone.so]";

        protected override string Item => $"engine: mysql, binary-log: on, programs: {Programs}";

        protected override bool HasDisk => false;

        protected override string ClientOf(string data) =>
            $"{Programs}/mysql --no-defaults --socket={data}/mysql.sock -BNe";

        protected override Task FinishAsync() => IsInstalled ? base.FinishAsync() : Task.CompletedTask;
    }
}
