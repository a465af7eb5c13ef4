using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>Saves a MariaDB data directory within a file backup, if it is in a volume snapshot or no server uses it.</summary>
internal sealed class MariaDbFileBackup(DatabaseGuard guard, FileQueue files, PostponedDirectory data)
{
    private const string Engine = "MariaDB";
    private const string RedoLog = "ib_logfile0";

    /// <summary>Gets the files on which a running server holds a lock.</summary>
    public static string[] LockedFiles { get; } = ["aria_log_control", "ibdata1"];

    public async Task<DatabaseOutcome> RunAsync(CancellationToken cancellationToken)
    {
        // A redo log elsewhere may be of another instant.
        if (guard.IsOneInstant([data]) && BytePaths.TypeOf($"{data.ReadFrom}/{RedoLog}") == NodeType.File)
            return await ReadAsync(DatabaseMethod.VolumeSnapshot, cancellationToken);

        var before = FileFingerprint.Of([data.ResolvedPath]);
        if (IsRunning())
            return Refuse("its server is running, and a copy of its live files would be corrupt");
        await before.SettleAsync(guard.Options.Time, cancellationToken);
        var outcome = await ReadAsync(DatabaseMethod.Stopped, cancellationToken);
        return FileFingerprint.Of([data.ResolvedPath]) == before
            ? outcome
            : Refuse("its files changed while they were read, so a server is using them");
    }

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
        return new(Engine, data.Path, DatabaseMethod.Failed)
        {
            Problem = problem,
            Hint =
                "Exclude the data directory, and protect the server with a policy's database item or with 'holdfast database backup --engine mariadb'.",
        };
    }

    private bool IsRunning() =>
        LockedFiles.Any(name =>
        {
            try
            {
                using var file = Descriptor.OpenToRead(LinuxPath.Of($"{data.ResolvedPath}/{name}"), directory: false);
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
            name is "." or "mysql"
            || Path.GetExtension(name) is ".ibd" or ".frm" or ".MAD" or ".MAI" or ".MYD" or ".MYI"
            || ((string[])["ibdata", "ib_logfile", "undo0", "aria_log"]).Any(start =>
                name.StartsWith(start, StringComparison.Ordinal)
            );
    }
}
