using Holdfast.Linux.Databases;
using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>Saves a MariaDB or MySQL data directory, if it is in a volume snapshot or no server uses it.</summary>
internal sealed class MariaDbFileBackup(
    DatabaseGuard guard,
    FileQueue files,
    PostponedDirectory data,
    DatabaseDirectoryKind kind
)
{
    // MySQL has used the directory since 8.0.30.
    private const string RedoFile = "ib_logfile0";
    private const string RedoDirectory = "#innodb_redo";

    private string Engine => kind == DatabaseDirectoryKind.MySqlData ? "MySQL" : "MariaDB";

    public async Task<DatabaseOutcome> RunAsync(CancellationToken cancellationToken)
    {
        // A redo log elsewhere may be of another instant.
        if (guard.IsOneInstant([data]) && HasRedoLog())
            return await ReadAsync(DatabaseMethod.VolumeSnapshot, cancellationToken);

        var before = FileFingerprint.Of([data.ResolvedPath]);
        if (IsRunning(data.ResolvedPath))
            return Refuse("its server is running, and a copy of its live files would be corrupt");
        await before.SettleAsync(guard.Options.Time, cancellationToken);
        var outcome = await ReadAsync(DatabaseMethod.Stopped, cancellationToken);
        return FileFingerprint.Of([data.ResolvedPath]) == before
            ? outcome
            : Refuse("its files changed while they were read, so a server is using them");
    }

    // A disk that is mounted on the directory leaves it empty in the snapshot.
    private bool HasRedoLog() =>
        BytePaths.TypeOf($"{data.ReadFrom}/{RedoFile}") == NodeType.File
        || (
            BytePaths.TypeOf($"{data.ReadFrom}/{RedoDirectory}") == NodeType.Directory
            && PostgresPart.Entries($"{data.ReadFrom}/{RedoDirectory}").Count > 0
        );

    private async Task<DatabaseOutcome> ReadAsync(DatabaseMethod method, CancellationToken cancellationToken)
    {
        var rules = new Rules
        {
            ReadsLive = method == DatabaseMethod.Stopped,
            ReusableBefore = DateTimeOffset.MaxValue,
        };
        await data.WalkAsync(rules, cancellationToken);
        await files.WhenIdleAsync(cancellationToken);
        return rules.Loss is { } loss
            ? new(Engine, data.Path, DatabaseMethod.Failed)
            {
                Problem = loss,
                Hint = "Back up all of the data directory, or exclude all of it.",
            }
            : new(Engine, data.Path, method);
    }

    private DatabaseOutcome Refuse(string problem)
    {
        data.Discard();
        var engine = kind == DatabaseDirectoryKind.MySqlData ? DataDirectories.MySql : DataDirectories.MariaDb;
        return new(Engine, data.Path, DatabaseMethod.Failed)
        {
            Problem = problem,
            Hint =
                "Exclude the data directory, and protect the server with a policy's database item or with "
                + $"'holdfast database backup {engine} --engine {engine} --data {ShellCommand.Format(data.Path)}'.",
        };
    }

    public static bool IsRunning(string directory) =>
        DataDirectories.LockedFiles.Any(name =>
        {
            try
            {
                using var file = Descriptor.OpenToRead(LinuxPath.Of($"{directory}/{name}"), directory: false);
                return RecordLock.IsHeld(file.Number);
            }
            catch (LinuxError)
            {
                return false; // The walk reports a file that exists and cannot be read.
            }
        });

    private sealed class Rules : DirectoryRules
    {
        protected override bool IsNeeded(OpenDirectory directory, string name) =>
            name is "." or "mysql" or RedoDirectory
            || Path.GetExtension(name) is ".ibd" or ".ibu" or ".frm" or ".MAD" or ".MAI" or ".MYD" or ".MYI"
            || ((string[])["ibdata", "ib_logfile", "#ib_redo", "undo0", "undo_", "aria_log"]).Any(start =>
                name.StartsWith(start, StringComparison.Ordinal)
            );
    }
}
