namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

/// <summary>Its server does not start on a data directory that has a file named in /srv/refused.</summary>
public sealed class MariaDbLab : ShopLab
{
    private const string Options = $"--no-defaults --datadir={Data} --innodb-log-file-size=8M";

    protected override string Initialization =>
        $"""
            mariadb-install-db {Options} --user=nobody --skip-test-db --skip-name-resolve
            cat >/srv/server <<'END'
            [ -e /srv/refused ] && [ -e {Data}/$(cat /srv/refused) ] && exit 1
            exec /usr/sbin/mariadbd {Options} --socket={Data}/mariadb.sock --skip-networking \
              --log-bin=binlog --binlog-format=ROW --sync-binlog=1
            END
            """;

    protected override string Server => "user: nobody, command: [/bin/sh, /srv/server]";

    protected override string Item => "engine: mariadb, binary-log: on";

    protected override string ClientOf(string data) => $"mariadb --no-defaults --socket={data}/mariadb.sock -BNe";
}
