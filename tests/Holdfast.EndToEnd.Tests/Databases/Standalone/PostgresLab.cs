namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

/// <summary>Its server takes further options from /srv/options.</summary>
public sealed class PostgresLab : ShopLab
{
    private const string Programs = "/usr/lib/postgresql/15/bin";

    protected override string Initialization =>
        $"""
            install -d -o postgres -m 700 {Data} /srv/shop/spool
            runuser -u postgres -- {Programs}/initdb --no-sync --wal-segsize 1 {Data}
            cat >>{Data}/postgresql.conf <<END
            unix_socket_directories = '{Data}'
            archive_mode = on
            archive_command = '/opt/holdfast/holdfast-leash archive --spool /srv/shop/spool "%p"'
            END
            touch /srv/options
            echo 'exec {Programs}/postgres -D {Data} $(cat /srv/options)' >/srv/server
            """;

    protected override string Server => "user: postgres, stop-signal: INT, command: [/bin/sh, /srv/server]";

    protected override string Item => "spool: /srv/shop/spool";

    protected override string ClientOf(string data) => $"runuser -u postgres -- psql -h {data} -XAtc";

    protected override Task AwaitCopyAsync() =>
        UntilAsync(
            async () => await QueryAsync("select pg_is_in_recovery()", "/srv/copy") == "f",
            "the copy is promoted"
        );
}
