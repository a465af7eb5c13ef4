using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.PostgresOperations), Slow]
public sealed class PostgresRewindTests(PostgresRewindTests.PostgresLab lab) : IClassFixture<PostgresRewindTests.PostgresLab>
{
    private const string Programs = "/usr/lib/postgresql/15/bin";

    [ClusterFact]
    public async Task Repeated_rewinds_give_the_rows_of_each_time_although_a_client_writes_during_each_restore()
    {
        await lab.QueryAsync("create table visits (id int)");
        await lab.RunAsync(
            "while :; do runuser -u postgres -- psql -h /srv/shop/data -c 'insert into visits values (1)' || :; "
                + "sleep 0.5; done >/dev/null 2>&1 &"
        );

        await lab.RewindRepeatedlyAsync();
    }

    public sealed class PostgresLab : ShopLab
    {
        protected override string Initialization =>
            $"""
                install -d -o postgres -m 700 {Data} /srv/shop/spool
                runuser -u postgres -- {Programs}/initdb --no-sync --wal-segsize 1 {Data}
                cat >>{Data}/postgresql.conf <<END
                unix_socket_directories = '{Data}'
                archive_mode = on
                archive_command = '/opt/holdfast/holdfast-leash archive --spool /srv/shop/spool "%p"'
                END
                """;

        protected override string Server => $"user: postgres, stop-signal: INT, command: [{Programs}/postgres, -D, {Data}]";

        protected override string Item => "spool: /srv/shop/spool";

        protected override string ClientOf(string data) => $"runuser -u postgres -- psql -h {data} -XAtc";

        protected override Task AwaitCopyAsync() =>
            UntilAsync(async () => await QueryAsync("select pg_is_in_recovery()", "/srv/copy") == "f", "the copy is promoted");
    }
}
