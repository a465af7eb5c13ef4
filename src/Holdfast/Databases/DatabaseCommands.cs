using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Databases.Replicated;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database …</c></summary>
internal static class DatabaseCommands
{
    public static VerbGroup Create() => new("database", "Replicate PostgreSQL; back up, verify and restore PostgreSQL, MariaDB and MySQL.",
        "holdfast database create orders --nodes a,b,c --address 10.0.0.101/24",
        "holdfast database backup orders --data /var/lib/postgresql/15/main --vault /srv/vault",
        "holdfast database log orders --spool /var/lib/postgresql/15/spool --vault /srv/vault",
        "holdfast database restore orders --target /srv/restored --target-time '2026-11-21 13:05:00' --vault /srv/vault")
    {
        CreateDatabaseCommand.Create(),
        DatabaseStatusCommand.Create(),
        DatabaseCredentialsCommand.Create(),
        SetDatabaseCommand.Create(),
        MemberCommands.Restart(),
        RotateDatabaseCommand.Create(),
        UpgradeDatabaseCommand.Create(),
        RewindDatabaseCommand.Create(),
        MemberCommands.Reinit(),
        MemberCommands.Promote(),
        DatabaseBackupCommand.Create(),
        DatabaseLogCommand.Create(),
        DatabaseArchiveCommand.Create(),
        DatabaseFetchCommand.Create(),
        DatabaseRestoreCommand.Create(),
        DatabaseSeedCommand.Create(),
        DatabaseDumpCommand.Create(),
        DatabaseProveCommand.Create(),
        DatabaseListCommand.Create(),
        MemberCommand.Create(),
        RecoveryStepCommands.Swap(),
        RecoveryStepCommands.AwaitStart(),
    };
}
