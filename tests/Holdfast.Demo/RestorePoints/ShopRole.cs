using System.Globalization;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>A role whose ext4 disk has a MariaDB and a SQLite database in WAL mode, each with a writer.</summary>
internal static class ShopRole
{
    public const string Name = "sales";
    public const string Mount = "/srv/sales";
    public const string MariaDbData = $"{Mount}/mariadb";
    public const string SqliteFile = "carts.db";
    public const string Server = "/usr/sbin/mariadbd";
    public const string ServerOptions =
        "--no-defaults --user=root --innodb-log-file-size=8M --innodb-buffer-pool-size=16M";

    /// <summary>Prints the last record's number, if none before it is missing.</summary>
    public const string LastRecord = "select max(id) from records having count(*) = max(id)";

    /// <summary>A running MariaDB on ext4 needs a database item, and its files are excluded.</summary>
    public const string PolicyItems = $$"""
        items:
          - { shared-volume: "*", exclude: [mariadb] }
          - { database: {{Name}}, with: {{Name}}, server: { engine: mariadb, data: {{MariaDbData}} } }
        """;

    private const string Socket = $"{Mount}/mariadb.sock";

    // A client prints a record's number after its commit.
    private static string WriterScript =>
        $$"""
            engine=$1
            if [ "$engine" = sqlite ]; then
              set -- sqlite3 -bail -cmd '.timeout 60000' {{Mount}}/{{SqliteFile}}
            else
              set -- mariadb --no-defaults --socket={{Socket}} --skip-column-names --unbuffered
              until "$@" -e 'create database if not exists shop'; do sleep 0.5; done
              set -- "$@" shop
            fi
            {
              echo 'create table if not exists records (id integer primary key);'
              while echo 'insert into records select count(*) + 1 from records; select max(id) from records;'; do
                sleep 0.1
              done
            } | "$@" >>{{SharedDirectory}}/$engine.acknowledged
            """;

    private static string Declaration =>
        $$"""
            roles:
              {{Name}}:
                resources:
                  disk: { type: disk, device: /dev/shared/{{Name}}, target: {{Mount}}, fence: lease }
                  server:
                    type: process
                    depends-on: [disk]
                    user: root
                    command: [{{Server}}, {{string.Join(", ", ServerOptions.Split(' '))}}, --skip-networking,
                      --datadir={{MariaDbData}}, --socket={{Socket}}]
                  checkout:
                    type: process
                    depends-on: [server]
                    user: root
                    command: [/bin/sh, {{SharedDirectory}}/write-records, mariadb]
                  carts:
                    type: process
                    depends-on: [disk]
                    user: root
                    command: [/bin/sh, {{SharedDirectory}}/write-records, sqlite]
            """;

    public static async Task CreateAsync(LabCluster cluster, LabHost host)
    {
        await ShellAsync(
            host,
            $"""
            mkdir -p {Mount}
            mount /dev/shared/{Name} {Mount}
            mariadb-install-db {ServerOptions} --datadir={MariaDbData} --skip-test-db --skip-name-resolve
            sqlite3 {Mount}/{SqliteFile} 'pragma journal_mode = wal'
            umount {Mount}
            echo 0 | tee {SharedDirectory}/sqlite.acknowledged >{SharedDirectory}/mariadb.acknowledged
            cat >{SharedDirectory}/write-records <<'END'
            {WriterScript}
            END
            """
        );
        await cluster.ApplyAsync(host, Declaration);
    }

    /// <summary>Waits until both writers have committed another record.</summary>
    public static Task AwaitRecordsAsync(LabHost host) =>
        ShellAsync(
            host,
            $"""
            for file in {SharedDirectory}/*.acknowledged; do
              before=$(wc -l <$file)
              while [ $(wc -l <$file) = $before ]; do sleep 0.2; done
            done
            """
        );

    public static async Task<long> ReadAcknowledgedAsync(LabHost host, string engine) =>
        ParseLastRecord(await ShellAsync(host, $"tail -n 1 {SharedDirectory}/{engine}.acknowledged"));

    public static long ParseLastRecord(string output)
    {
        var isNumber = long.TryParse(output.Split('\n')[^1], CultureInfo.InvariantCulture, out var last);
        Check(isNumber, $"a record is missing: {output}");
        return last;
    }
}
