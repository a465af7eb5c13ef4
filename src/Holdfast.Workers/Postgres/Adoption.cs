using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;

namespace Holdfast.Workers.Postgres;

/// <summary>Takes over an existing, stopped database. Every refusal comes before the first change.</summary>
internal sealed class Adoption(MemberRequest request, MemberStorage directory)
{
    private const int ListedTables = 5;

    private string Data => directory.Data;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (directory.State is DataDirectoryState.Ready)
            return;
        if (directory.State is DataDirectoryState.Interrupted)
            throw directory.Refusal();

        var programs = MemberPrograms.Of(Data, request.Bin);
        var config = request.ConfigDirectory ?? FindDebianConfiguration();
        var isResumed = directory.Marker is not null;
        if (!isResumed)
            RequireStopped(await programs.ReadControlAsync(Data, cancellationToken), config);
        RequireCopyable();
        var configuration = await AdoptedConfiguration.ReadAsync(Data, config, cancellationToken);
        if (!isResumed && AdoptionChecks.FindObstacle(configuration, request.Role) is var (code, cause, hint))
            throw Refusal(code, cause, hint);
        var startFile = config is null ? null : Path.Combine(config, "start.conf");
        if (File.Exists(startFile))
        {
            DurableFile.Write(
                startFile,
                "# Holdfast runs this database.\ndisabled\n"u8,
                File.GetUnixFileMode(startFile)
            );
            directory.Notes.Add(
                $"{startFile} now says 'disabled', so that the distribution's service does not start it."
            );
        }
        else
        {
            directory.Notes.Add($"Disable any service that starts PostgreSQL on '{Data}'.");
        }

        directory.Notes.Add(
            "The server now listens on all addresses, with a certificate of the role's own authority. "
                + $"Socket logins as '{Environment.UserName}' use peer authentication."
        );
        if (directory.ListUserSlots() is { Length: > 0 } slots)
        {
            directory.Notes.Add(
                $"These replication slots are now limited by 'max-slot-wal', and only failover slots follow a failover: {slots}."
            );
        }

        directory.Begin(DirectoryStep.Adopt);
        await ConvertAsync(programs, config, cancellationToken);
    }

    /// <summary>Rewrites the configuration, adds the accounts and finishes the marker.</summary>
    public async Task ConvertAsync(MemberPrograms programs, string? config, CancellationToken cancellationToken)
    {
        (await AdoptedConfiguration.ReadAsync(Data, config, cancellationToken)).Write(directory.Notes);
        try
        {
            await programs.RunSqlAsync(Data, "postgres", "", cancellationToken);
        }
        catch (HoldfastException)
        {
            // With any other cause than a missing database, this fails in the same way.
            await programs.RunSqlAsync(Data, "template1", "CREATE DATABASE postgres", cancellationToken);
            directory.Notes.Add("The database 'postgres' was created.");
        }

        var credentials = request.Credentials;
        await Initialization.CreateAccountsAsync(programs, Data, credentials, cancellationToken);
        directory.Notes.Add(
            $"The accounts {credentials.Administrator} and {credentials.ReplicationUser} were added; other passwords are unchanged."
        );
        directory.Finish(DirectoryStep.Adopt, (await programs.ReadControlAsync(Data, cancellationToken)).SystemId);
    }

    private string? FindDebianConfiguration()
    {
        var config = $"/etc/postgresql/{Path.GetFileName(Path.GetDirectoryName(Data))}/{Path.GetFileName(Data)}";
        return Data.StartsWith("/var/lib/postgresql/", StringComparison.Ordinal) && Directory.Exists(config)
            ? config
            : null;
    }

    private void RequireStopped(ControlData control, string? config)
    {
        string[] recoveryFiles = ["standby.signal", "recovery.signal", "backup_label"];
        if (control.MinimumRecovery.Lsn > 0 || recoveryFiles.Any(name => File.Exists(directory.PathOf(name))))
        {
            throw Refusal(
                "standby",
                "it is a standby or an unfinished restore",
                "Adopt the primary instead, or promote this server and stop it."
            );
        }

        if (control.IsShutDown && !File.Exists(directory.PathOf("postmaster.pid")))
            return;
        var stop = File.Exists(Path.Combine(config ?? Data, "start.conf"))
            ? $"pg_ctlcluster {Path.GetFileName(Path.GetDirectoryName(config))} {Path.GetFileName(config)} stop"
            : $"pg_ctl stop -D '{Data}'";
        throw Refusal(
            "running",
            "it is running, or was not shut down cleanly",
            $"Start it if it crashed, then run: {stop}"
        );
    }

    private void RequireCopyable()
    {
        if (
            Directory.Exists(directory.PathOf("lost+found"))
            || Directory.Exists(Path.Combine(directory.Wal, "lost+found"))
        )
        {
            throw Refusal(
                "mount-point",
                "it contains lost+found, which pg_basebackup and pg_rewind cannot read",
                "Move the files into a directory below the mount point."
            );
        }

        // An unlogged relation has an "init" fork, which replaces its content whenever the server starts in recovery.
        var filled = MemberStorage
            .Entries(directory.PathOf("pg_tblspc"))
            .Append(directory.PathOf("base"))
            .SelectMany(root =>
                Directory.EnumerateFiles(root, "*_init", new EnumerationOptions { RecurseSubdirectories = true })
            )
            .Select(init => (Init: new FileInfo(init), Main: new FileInfo(init[..^"_init".Length])))
            .Where(fork => fork.Init.Length == 0 && fork.Main is { Exists: true, Length: > 0 })
            .Select(fork => Path.GetRelativePath(Data, fork.Main.FullName))
            .Take(ListedTables)
            .ToList();
        if (filled.Count > 0)
        {
            throw Refusal(
                "unlogged",
                $"unlogged tables hold rows, which every start of a member would delete (files {string.Join(", ", filled)})",
                "Run ALTER TABLE ... SET LOGGED or TRUNCATE for each table in: SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'"
            );
        }
    }

    private HoldfastException Refusal(string code, string cause, string hint) =>
        new(
            ErrorKind.Conflict,
            $"database.adopt-{code}",
            $"The database in '{Data}' on {request.Node} cannot be adopted: {cause}.",
            hint
        );
}
