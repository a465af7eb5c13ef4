namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>The drivers of databases. The value is the only row of a table.</summary>
internal static class DatabaseDrivers
{
    public const string MySqlPrograms = "/usr/local/lib/holdfast-tests/mysql/bin";

    private const string Programs = "$(ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1)";
    private const string AsPostgres = "runuser -u postgres --";
    private const string Select = "select value from marker";

    private const string Store =
        "create table if not exists marker (value text); delete from marker; insert into marker values ('$VALUE')";

    public static IEnumerable<ItemDriver> All =>
        [
            Replicated,
            PostgresInRole("PostgreSQL in a role", "shop", 5441, hasLog: true),
            PostgresInRole("Database in a role, without log backups", "stock", 5442, hasLog: false),
            PostgresOutsideRole,
            MySqlFamily("MariaDB in a role", "mariadb", "/usr/sbin/mariadbd", "--innodb-log-file-size=8M"),
            MySqlFamily("MySQL in a role", "mysql", $"{MySqlPrograms}/mysqld", "--innodb-redo-log-capacity=8M"),
        ];

    private static ItemDriver Replicated =>
        Postgres("Replicated PostgreSQL", "orders", ReplicatedClient) with
        {
            Item = "database: orders",
            Create = "holdfast database create orders --nodes a,b --address 10.77.0.160/24 --on-standby-loss continue",
            HasLog = true,
        };

    private static string ReplicatedClient =>
        "env PGPASSWORD=$(holdfast database credentials orders --password) PGSSLMODE=require "
        + "psql -h 10.77.0.160 -U holdfast_admin -d postgres";

    private static ItemDriver PostgresOutsideRole =>
        PostgresOnPort("Database outside a role", "notes", 5443) with
        {
            Item = "database: notes, node: $NODE, server: { data: /srv/notes/data, spool: /srv/notes/spool }",
            Create = $"{InitializePostgres("notes", 5443, hasLog: true)}\n{StartPostgres("notes")}",
            Recover = null,
            AfterRebuild = StartPostgres("notes"),
            HasLog = true,
        };

    public static ItemDriver PostgresOnPort(string form, string name, int port) =>
        Postgres(form, name, $"{AsPostgres} psql -p {port}");

    public static string InitializePostgres(string name, int port, bool hasLog) =>
        $"""
            install -d -o postgres -m 700 /srv/{name}/data /srv/{name}/spool
            {AsPostgres} {Programs}/initdb --no-sync --wal-segsize 1 /srv/{name}/data
            cat >>/srv/{name}/data/postgresql.conf <<END
            port = {port}
            archive_mode = {(hasLog ? "on" : "off")}
            archive_command = '/opt/holdfast/holdfast-leash archive --spool /srv/{name}/spool "%p"'
            END
            """;

    public static string StartPostgres(string name) =>
        $"{AsPostgres} {Programs}/pg_ctl -D /srv/{name}/data -l /tmp/{name}.log start";

    /// <summary>Returns the script that restores a copy, starts it with the printed command and reads it.</summary>
    public static string RestorePostgres(string name, string options = "") =>
        $"""
            restored=$(holdfast database restore {name} --target $TARGET {options} --json)
            jq -r .startCommand <<<"$restored" | sh >&2
            {ReadPostgres("$(jq -r .connectCommand <<<\"$restored\")")}
            kill -QUIT $(head -1 $TARGET/postmaster.pid)
            """;

    // A server answers read-only queries before it has replayed all WAL.
    private static string ReadPostgres(string client) =>
        $"is_primary() {{ {client} -XAtc 'select pg_is_in_recovery()' | grep -x f; }}; "
        + $"retry is_primary >&2; {client} -XAtc '{Select}'";

    private static ItemDriver Postgres(string form, string name, string client) =>
        new(form, $"database:{name}", "")
        {
            Write = $"retry {client} -Xqc \"{Store}\"",
            Read = ReadPostgres(client),
            Restore = RestorePostgres(name),
            Recover = Rewind(name),
        };

    private static ItemDriver PostgresInRole(string form, string name, int port, bool hasLog)
    {
        var server = $$"""
            command: [{{Programs}}/postgres, -D, /srv/{{name}}/data], user: postgres, stop-signal: INT,
            probes: [{ tcp: '127.0.0.1:{{port}}' }]
            """;
        var spool = hasLog ? $"spool: /srv/{name}/spool" : "";
        return PostgresOnPort(form, name, port) with
        {
            Item = $"database: {name}, with: {name}, server: {{ data: /srv/{name}/data, {spool} }}",
            Disk = (name, 256),
            Create = CreateRole(name, InitializePostgres(name, port, hasLog), server),
            Recover = hasLog ? Rewind(name) : null,
            HasLog = hasLog,
        };
    }

    private static ItemDriver MySqlFamily(string form, string engine, string program, string logSize)
    {
        var (data, isMySql) = ($"/srv/{engine}/data", engine == "mysql");
        string[] options = ["--no-defaults", $"--datadir={data}", logSize];
        var initialize = isMySql
            ? $"{program} {string.Join(' ', options)} --user=nobody --initialize-insecure"
            : $"mariadb-install-db {string.Join(' ', options)} --user=nobody --skip-test-db --skip-name-resolve";
        var server = $"""
            user: nobody, command: [{program}, {string.Join(", ", options)}, --socket=/tmp/{engine}.sock,
            --skip-networking, --log-bin=binlog, --binlog-format=ROW, --sync-binlog=1, --loose-mysqlx=off]
            """;
        var client = $"{(isMySql ? $"{MySqlPrograms}/mysql" : "mariadb")} --no-defaults --socket=/tmp/{engine}.sock";
        var programs = isMySql ? MySqlPrograms : null;
        return new(
            form,
            $"database:{engine}",
            $"database: {engine}, with: {engine}, server: {{ engine: {engine}, data: {data}, binary-log: on, "
                + $"{(programs is null ? "" : $"programs: {programs}")} }}"
        )
        {
            Disk = (engine, 640),
            Create = CreateRole(engine, $"install -d -o nobody {data}; {initialize}", server),
            Write = $"retry {client} -e \"create database if not exists shop; use shop; {Store}\"",
            Read = $"retry {client} -BNe '{Select}' shop",
            Restore = $"""
                restored=$(holdfast database restore {engine} --target $TARGET --json \
                  {(programs is null ? "" : $"--programs {programs}")})
                jq -r .startCommand <<<"$restored" | sh >$TARGET.log 2>&1 &
                connect=$(jq -r .connectCommand <<<"$restored")
                retry $connect -BNe '{Select}' shop
                $connect -e shutdown; wait
                """,
            Recover = Rewind(engine),
            HasLog = true,
        };
    }

    private static string Rewind(string role) => $"holdfast database rewind {role} --target-time $TIME --yes";

    private static string CreateRole(string name, string initialize, string server) =>
        $"""
            mkdir /srv/{name}; mount /dev/shared/a-{name} /srv/{name}
            {initialize}
            umount /srv/{name}
            {FileDrivers.Role(
                name,
                $"{FileDrivers.DiskOf(name)}, server: {{ type: process, depends-on: [disk], {server} }}"
            )}
            """;
}
