using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup), Slow]
public sealed class ContainerDatabaseTests
{
    [RootFact]
    public Task PostgreSQL_is_backed_up_by_its_containers_psql_and_recovers_in_its_volume() =>
        RunAsync(
            """
            bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -1)
            cp "$bin/psql" root/opt/psql
            cat >psql <<'END'
            #!/bin/sh
            { id -G; id -u; env; setpriv --dump; } >/volume/seen 2>&1
            exec /opt/psql "$@"
            END
            chmod +x psql
            serve="exec $bin/postgres -D /volume/data -k /tmp -c archive_mode=on \
              -c archive_command='cp %p /volume/spool/.new && sync /volume/spool/.new \
                && mv /volume/spool/.new /volume/spool/%f && sync /volume/spool'"
            sql() { pod exec shop /opt/psql -h /tmp -Atc "$1"; }
            start "$bin/initdb -N -A peer /volume/data; $serve" --volume "$PWD/psql:$bin/psql:ro"
            eventually sql 'create table t as select 1'

            echo 'of the host' >host-file
            ln -s "$PWD/host-file" volume/data/link
            printf "include_if_exists '%s'\n" "$PWD/host-file" link >>volume/data/postgresql.conf
            holdfast database backup shop --data volume/data
            test "$(head -2 volume/seen | xargs)" = '4242 4242'
            grep 'no_new_privs: 1' volume/seen
            if grep HOLDFAST volume/seen; then false; fi
            as_job holdfast database backup shop --data volume/data
            sql 'insert into t values (2)'
            as_job holdfast database log shop --spool volume/spool
            holdfast database verify shop

            stop
            find volume/data -mindepth 1 -delete
            holdfast database restore shop --target volume/data --replace-source >restored
            grep 'container shop' restored
            test -z "$(find volume/data ! -uid 4242)"
            if grep -Rx 'of the host' volume/data; then false; fi
            start "$serve"
            eventually sql 'insert into t values (3)'
            test "$(sql 'select count(*) from t')" = 3
            """
        );

    [RootFact]
    public Task MariaDB_in_a_user_namespace_is_restored_with_its_mapped_owner_and_refused_as_root() =>
        RunAsync(
            """
            chown -R 200000:200000 root
            chown -R 204242:204242 volume
            map=(--uidmap 0:200000:65536 --gidmap 0:200000:65536)
            printf '[mysqld]\ndatadir=/volume/data\nsocket=/tmp/socket\ninnodb-log-file-size=8M\n' >root/etc/my.cnf
            serve='exec mariadbd --log-bin=binlog --binlog-format=ROW --sync-binlog=1'
            sql() { pod exec shop mariadb -S /tmp/socket -uroot -psesame -Ne "$1"; }
            start "mariadb-install-db --force --auth-root-authentication-method=normal; $serve" "${map[@]}"
            eventually pod exec shop mariadb -S /tmp/socket -uroot -e "set password = password('sesame')"
            sql 'create table test.t as select 1'
            export MYSQL_PWD=sesame
            server=(shop --engine mariadb --data "$PWD/volume/data")

            as_job holdfast database backup "${server[@]}"
            sql 'insert into test.t values (2)'
            holdfast database log "${server[@]}"

            stop
            find volume/data -mindepth 1 -delete
            chmod 700 . # Like the directory of a runtime's volumes.
            holdfast database restore shop --target volume/data --replace-source
            chmod 755 .
            test -z "$(find volume/data ! -uid 204242)"
            start "$serve --user=root" "${map[@]}" --user 0:0
            eventually sql 'select 1'
            test "$(sql 'select count(*) from test.t')" = 2
            if holdfast database backup "${server[@]}" 2>error; then false; fi
            grep 'runs as root' error
            """
        );

    private static async Task RunAsync(string script)
    {
        using var directory = new TempDirectory();
        var functions = Path.Join(Repository.Root, "tests/Holdfast.Cli.Tests/Databases/containers.sh");
        await ProductShell.RunAsync($". '{functions}'\nholdfast vault init\n{script}", directory.Path);
    }
}
