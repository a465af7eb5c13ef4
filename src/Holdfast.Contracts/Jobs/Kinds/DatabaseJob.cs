using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: database</c> backs up a database server or its archived log.</summary>
/// <param name="Directory">The spool for a backup of type <c>log</c>, otherwise the data directory.</param>
public sealed record DatabaseJob(
    JobVault Vault,
    BackupSettings Settings,
    string Name,
    string Directory,
    string? Engine,
    string? Superuser,
    string? Socket,
    string? Programs
) : VaultJob(Vault)
{
    public static JobKind<DatabaseJob> Kind { get; } =
        new(
            "database",
            [
                .. JobVault.Properties,
                SharedKeys.Database,
                Text("engine", "The database engine: postgresql (the default) or mariadb."),
                Text("data", "Absolute path of the database server's data directory."),
                Text(
                    "spool",
                    "Absolute path of the directory that 'holdfast database archive' writes to, for a database job of type log."
                ),
                Text(
                    "superuser",
                    "The database's superuser to connect as. The default is postgres, or root for MariaDB."
                ),
                Text(
                    "socket",
                    "MariaDB's socket. The default is /run/mysqld/mysqld.sock; PostgreSQL's is found from its data directory."
                ),
                SharedKeys.Programs,
                .. BackupSettings.Properties,
            ],
            Read
        );

    public override IEnumerable<string> DataPaths() => [Directory];

    // A database's chain belongs to its name, wherever it runs.
    public override string SnapshotHost() => Name;

    private static DatabaseJob Read(JobOptionsReader reader)
    {
        var settings = BackupSettings.Read(reader, "full", "differential", "incremental", "log");
        var isLog = settings.Type == "log";
        reader.Path(isLog ? "data" : "spool");
        return new(
            JobVault.Read(reader),
            settings,
            reader.Required("database", "a database job needs the database's name in the vault"),
            isLog
                ? reader.RequiredPath("spool", "a database job of type log needs the log archive directory")
                : reader.RequiredPath("data", "a database job needs the server's data directory"),
            reader.Text("engine"),
            reader.Text("superuser"),
            reader.Path("socket"),
            reader.Path("programs")
        );
    }
}
