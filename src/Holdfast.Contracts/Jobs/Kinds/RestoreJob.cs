using System.Globalization;
using System.Numerics;
using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: restore</c> restores either a snapshot or a database.</summary>
/// <param name="Include">Patterns of the paths to restore; empty for all.</param>
/// <param name="Overwrite">Whether existing files may be overwritten.</param>
public sealed record RestoreJob(
    JobVault Vault,
    string Target,
    string? Snapshot,
    IReadOnlyList<string> Include,
    bool Overwrite,
    DatabaseWanted? Database = null
) : VaultJob(Vault), IWritableJob
{
    private static readonly string[] RecoveryTargets =
    [
        "target-time",
        "target-lsn",
        "target-xid",
        "target-gtid",
        "immediate",
    ];

    public const string FinalPathKey = "final-path";

    /// <summary>The record format from which a restore of files takes <see cref="ReplaceSource"/>.</summary>
    public const int ReplaceSourceFormat = 6;

    /// <summary>Gets the keys that change the replay of a binary log.</summary>
    public static IReadOnlyList<string> ReplayKeys { get; } = ["skip-gtids", "skip-tables", "server-options"];

    /// <summary>Gets the keys that need the record format of forks.</summary>
    public static IReadOnlyList<string> RecoveryKeys { get; } = ["delete", "ownership-by-name", FinalPathKey];

    public static JobKind<RestoreJob> Kind { get; } =
        new(
            "restore",
            [
                .. JobVault.Properties,
                SharedKeys.Target,
                SharedKeys.Snapshot,
                Phrases(
                    "include",
                    "Restore only the paths that match these patterns; a backslash makes [, * or ? literal. Required if the target is /."
                ),
                SharedKeys.Overwrite,
                Text("delete", "Delete files that the snapshot lacks: on or off (the default). It needs overwrite."),
                Text(
                    "ownership-by-name",
                    "Whether to find owners and the accounts in ACLs by name (on) or keep their numbers (off). "
                        + "By default, the restore stops if a number belongs to another account here."
                ),
                Text(
                    "inside",
                    "Restore files from inside a volume image: on or off (the default). Paths are as the guest sees them, or begin with a volume such as /p1."
                ),
                ImageKeys.With,
                ImageKeys.LuksKeyFiles,
                ImageKeys.Format,
                ImageKeys.SectorSize,
                SharedKeys.Database,
                Text("database-id", "The database's system identifier, if several databases share the name."),
                Text(
                    "target-time",
                    "Recover to a time, such as 2026-11-21T13:05:00+01:00. The default zone is UTC. The default target is the latest state."
                ),
                Text("target-lsn", "Recover to a WAL position (LSN), such as 16/B374D848."),
                Text("target-xid", "Recover up to and including a transaction."),
                Text("target-gtid", "Recover MariaDB or MySQL up to and including the transaction with this GTID."),
                Phrases("skip-gtids", "MariaDB or MySQL transactions to skip, each as a GTID or as FILE:OFFSET."),
                Phrases("skip-tables", "MariaDB or MySQL tables whose changes are skipped, each as DATABASE.TABLE."),
                Phrases("server-options", "Further options of the server that replays a binary log, as NAME=VALUE."),
                SharedKeys.AcceptStatements,
                Text("immediate", "Recover only to the end of the base backup: on or off (the default)."),
                Text("timeline", "The timeline to follow. Required when timelines have diverged."),
                Text("base", "The base backup to start from. The default is the newest before the target."),
                Text("until-snapshot", "Ignore the database's backups after this one."),
                Text(
                    "replace-source",
                    "The restored server replaces the source and continues its backups: on or off "
                        + "(the default, an isolated copy). "
                        + "It also applies to a PostgreSQL among restored files."
                ),
                Text(FinalPathKey, "With replace-source: the data directory whose place the target will take."),
                Text("dump", "Write this database of the server as SQL, instead of restoring a data directory."),
                Phrases("tables", "The tables to dump. The default is all."),
                SharedKeys.Programs,
            ],
            Read
        )
        {
            SinceFormat = 2,
        };

    /// <summary>Gets the directory of the PostgreSQL binaries; null for the distribution's.</summary>
    public string? Programs { get; init; }

    /// <summary>Gets the data directory whose place the target will take; null if the target stays.</summary>
    public string? FinalPath { get; init; }

    /// <summary>Gets whether selected files that are not in the snapshot are deleted.</summary>
    public bool Delete { get; init; }

    /// <summary>
    /// Gets whether owners go by name or by number. Null keeps numbers that are no other account here.
    /// </summary>
    public bool? OwnershipByName { get; init; }

    /// <summary>Gets whether a PostgreSQL among the files keeps its links and settings at another path.</summary>
    public bool ReplaceSource { get; init; }

    /// <summary>Gets whether to restore the files inside an image, instead of the image.</summary>
    public bool Inside { get; init; }

    public InsideOptions? InsideOptions { get; init; }

    public override IEnumerable<string> DataPaths() =>
        Include.Select(path => Path.Join(Target.TrimEnd('/'), path)).Append(Target);

    public override string? OverwrittenPath() => Overwrite ? Target : null;

    public JobOptionsWriter Write()
    {
        var keys = Vault.Write(Kind).Add("target", Target);
        return Database is not { } database
            ? keys.Add("snapshot", Snapshot)
                .Add("include", Include)
                .Add("overwrite", Overwrite)
                .Add("delete", Delete)
                .Add("ownership-by-name", OwnershipByName is { } byName ? (byName ? "on" : "off") : null)
                .Add("replace-source", ReplaceSource)
                .Add("inside", Inside)
                .Add(ImageKeys.With.Name, InsideOptions?.With)
                .Add(ImageKeys.LuksKeyFiles.Name, InsideOptions?.LuksKeyFiles)
                .Add(ImageKeys.Format.Name, InsideOptions?.ImageFormat)
                .Add(ImageKeys.SectorSize.Name, InsideOptions?.SectorSize?.ToString(CultureInfo.InvariantCulture))
            : keys.Add("database", database.Name)
                .Add("database-id", database.Id)
                .Add("target-time", database.Time?.ToString("O", CultureInfo.InvariantCulture))
                .Add("target-lsn", database.Lsn)
                .Add("target-xid", database.Transaction?.ToString(CultureInfo.InvariantCulture))
                .Add("target-gtid", database.Gtid)
                .Add("skip-gtids", database.SkipGtids)
                .Add("skip-tables", database.SkipTables)
                .Add("server-options", database.ServerOptions)
                .Add(DatabaseJob.AcceptStatementsKey, database.AcceptStatements)
                .Add("immediate", database.Immediate)
                .Add("timeline", database.Timeline?.ToString(CultureInfo.InvariantCulture))
                .Add("base", database.Base)
                .Add("until-snapshot", database.UntilSnapshot)
                .Add("replace-source", database.ReplaceSource)
                .Add(FinalPathKey, FinalPath)
                .Add("dump", database.Only)
                .Add("tables", database.Tables)
                .Add("programs", Programs);
    }

    private static RestoreJob Read(JobOptionsReader reader)
    {
        var (vault, target) = (
            JobVault.Read(reader),
            reader.RequiredPath("target", "a restore job needs a path to restore to")
        );
        var include = reader.Selection("include");
        if (target.Contains('\0', StringComparison.Ordinal))
            reader.Refuse("target", "contains a zero byte.");
        else if (target.StartsWith('/') && Path.GetFullPath(target) == "/" && include.Count == 0)
            reader.Refuse("target", "can be / only for files that are selected with include.");
        if (!reader.Switch("inside"))
            reader.RefuseAny("needs inside: on.", [.. ImageKeys.Names]);
        if (reader.Switch("delete") && !reader.Switch("overwrite"))
            reader.Refuse("delete", "needs overwrite: on.");
        if (!reader.Switch("replace-source"))
            reader.RefuseAny("needs replace-source: on.", FinalPathKey);
        if (reader.Has("database"))
            return new(vault, target, null, [], Overwrite: false, ReadDatabase(reader))
            {
                Programs = reader.Path("programs"),
                FinalPath = reader.Path(FinalPathKey),
            };

        reader.RefuseAny(
            "needs the key database.",
            [
                .. RecoveryTargets,
                .. ReplayKeys,
                DatabaseJob.AcceptStatementsKey,
                "database-id",
                "timeline",
                "base",
                "until-snapshot",
                FinalPathKey,
                "dump",
                "tables",
                "programs",
            ]
        );
        return new(
            vault,
            target,
            reader.Required("snapshot", "a restore job needs a snapshot or a database"),
            include,
            reader.Switch("overwrite")
        )
        {
            Delete = reader.Switch("delete"),
            OwnershipByName = reader.Has("ownership-by-name") ? reader.Switch("ownership-by-name") : null,
            ReplaceSource = reader.Switch("replace-source"),
            Inside = reader.Switch("inside"),
            InsideOptions = new InsideOptions(
                reader.List(ImageKeys.With.Name),
                ImageKeys.ReadPaths(reader, ImageKeys.LuksKeyFiles),
                ImageKeys.ReadFormat(reader),
                ImageKeys.ReadSectorSize(reader)
            ).OrNull(),
        };
    }

    private static DatabaseWanted ReadDatabase(JobOptionsReader reader)
    {
        reader.RefuseAny(
            "cannot be combined with database.",
            ["snapshot", "include", "overwrite", "inside", "delete", "ownership-by-name"]
        );
        if (
            RecoveryTargets.Where(key => reader.Text(key) is not (null or "off")).ToList()
            is [var first, var second, ..]
        )
            reader.Refuse(second, $"cannot be combined with {first}; set only one recovery target.");
        if (reader.Has("dump"))
            reader.RefuseAny("does not apply to a dump.", "replace-source");
        else
            reader.RefuseAny("needs the key dump.", "tables");
        return new(
            reader.Required("database", "name the database in the vault"),
            reader.Text("database-id"),
            reader.Parse("target-time", ParseTime),
            reader.Text("target-lsn"),
            reader.Parse("target-xid", ParseNumber<ulong>),
            reader.Switch("immediate"),
            reader.Parse("timeline", ParseNumber<uint>),
            reader.Text("base"),
            reader.Has("dump") ? reader.Required("dump", "name the database to dump") : null,
            reader.Selection("tables"),
            reader.Switch("replace-source"),
            reader.Text("until-snapshot"),
            reader.Text("target-gtid"),
            ListOrNull("skip-gtids"),
            ListOrNull("skip-tables"),
            ListOrNull("server-options")
        )
        {
            AcceptStatements = reader.Switch(DatabaseJob.AcceptStatementsKey),
        };

        IReadOnlyList<string>? ListOrNull(string key) => reader.Has(key) ? reader.List(key) : null;
    }

    // A time without a date would mean another day in a later attempt.
    private static DateTimeOffset? ParseTime(string text) =>
        text.TrimStart().IndexOf(':', StringComparison.Ordinal) is 1 or 2
            ? throw new HoldfastException(
                ErrorKind.Invalid,
                "restore.invalid",
                $"'{text}' has no date.",
                TimeInput.Hint
            )
        : TimeInput.TryParse(text, TimeZoneInfo.Utc, TimeProvider.System, out var time, out var problem) ? time
        : throw new HoldfastException(ErrorKind.Invalid, "restore.invalid", $"{problem}.", TimeInput.Hint);

    private static T? ParseNumber<T>(string text)
        where T : struct, INumber<T> =>
        T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "restore.invalid",
                $"is '{text}'; it must be a whole number."
            );
}
