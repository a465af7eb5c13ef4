using Holdfast.Contracts.Databases;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: database</c> backs up a database server or its archived log.</summary>
/// <param name="Directory">The spool for a log backup of an engine that uses one, otherwise the data directory.</param>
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
    /// <summary>The key that names a replicated role. The agent then supplies <c>data</c> and <c>superuser</c>.</summary>
    public const string RoleKey = "role";

    public const string OptionFileKey = "option-file";

    public const string CloneDirectoryKey = "clone-directory";
    public const string AcceptStatementsKey = "accept-statements";
    public const int AcceptStatementsFormat = 6;

    /// <summary>The figure of a WAL run with the timeline of the last segment in the vault.</summary>
    public const string TimelineFigure = "walTimeline";

    /// <summary>The figure of a WAL run with the last 16 hexadecimal digits of that segment's name.</summary>
    public const string SegmentFigure = "walSegment";

    /// <summary>The figure of a backup that completed while the server could not archive its WAL.</summary>
    public const string ArchiveFailingFigure = "archiveFailing";

    /// <summary>The number of settings and kinds of table with which a replay from a base backup is unsafe.</summary>
    public const string ReplayRisksFigure = "replayRisks";

    /// <summary>
    /// The figure of a WAL run that may have left commits on the server: the time of the newest data in the vault, in
    /// Unix milliseconds. A run without it has stored every commit from before its start.
    /// </summary>
    public const string SecuredUntilFigure = "walSecuredUntil";

    /// <summary>The figure of a log run whose server logs statements, which nobody has accepted.</summary>
    public const string StatementsFigure = "logsStatements";

    /// <summary>The number of gaps in the WAL between base backups. A run without any omits it.</summary>
    public const string ClosedGapsFigure = "walGaps";

    /// <summary>The figure with the first segment that is missing before the newest base backup, if one is.</summary>
    public const string GapFirstFigure = "walGapFirst";

    /// <summary>The figure with the last such segment. Both are written like <see cref="SegmentFigure"/>.</summary>
    public const string GapLastFigure = "walGapLast";

    /// <summary>The figure of a WAL run with the database's system identifier.</summary>
    public const string SystemFigure = "walSystem";

    /// <summary>The figure of a WAL run with the <see cref="JobVault.Digest"/> of its vault.</summary>
    public const string VaultFigure = "walVault";

    public static JobKind<DatabaseJob> Kind { get; } =
        new(
            "database",
            [
                .. JobVault.Properties,
                SharedKeys.Database,
                Text(
                    RoleKey,
                    "The replicated PostgreSQL role to back up. The job follows its primary and needs no data, spool or placement; database defaults to the role's name."
                ),
                Text("engine", $"The database engine: {EngineCapabilities.Choices}. The default is the first."),
                Text("data", "Absolute path of the database server's data directory."),
                Text(
                    "spool",
                    "Absolute path of the directory that 'holdfast database archive' writes to, for a PostgreSQL job of type log."
                ),
                Text(
                    "superuser",
                    "The database's superuser to connect as. The default is postgres, or root for MariaDB and MySQL."
                ),
                Text("socket", "MariaDB's or MySQL's socket. The default is that of the server on the data directory."),
                Text(OptionFileKey, "A MariaDB or MySQL option file with the user and password under [client]."),
                Text(
                    CloneDirectoryKey,
                    "Where MySQL writes its temporary clone. The default is secure_file_priv, or else /var/tmp."
                ),
                SharedKeys.AcceptStatements,
                SharedKeys.Programs,
                .. BackupSettings.Properties,
            ],
            Read
        );

    /// <summary>Gets the replicated role, whose data directory is <see cref="Directory"/> for every type.</summary>
    public string? Role { get; init; }

    public string? OptionFile { get; init; }

    public string? CloneDirectory { get; init; }

    public bool AcceptsStatements { get; init; }

    /// <summary>Gets whether <see cref="Directory"/> is a spool.</summary>
    public bool ReadsSpool { get; private init; }

    /// <summary>The first setting that needs <see cref="EngineCapabilities.BinaryLogFormat"/>, or null.</summary>
    public string? FindBinaryLogSetting() =>
        EngineCapabilities.Find(Engine)?.SinceFormat == EngineCapabilities.BinaryLogFormat ? $"engine: {Engine}"
        : Settings.Type == "log" && Role is null && !ReadsSpool ? $"type: log with engine: {Engine}"
        : OptionFile is not null ? OptionFileKey
        : null;

    public override IEnumerable<string> DataPaths() => Directory.Length == 0 ? [] : [Directory];

    // A database's chain belongs to its name, wherever it runs.
    public override string SnapshotHost() => Name;

    /// <summary>
    /// The time of the data that a completed run has saved: its start, unless it has <see cref="SecuredUntilFigure"/>.
    /// A run that knows of no saved data reports the Unix epoch, which is older than any base backup.
    /// </summary>
    public static DateTimeOffset DataTimeOf(DateTimeOffset started, IReadOnlyDictionary<string, long> figures) =>
        figures.TryGetValue(SecuredUntilFigure, out var until)
            ? DateTimeOffset.FromUnixTimeMilliseconds(until)
            : started;

    /// <summary>
    /// Returns the time up to which a run of a log or copy job has saved every commit in a vault. The new location of a
    /// vault may hold an older copy, so a run at the former one proves nothing.
    /// </summary>
    public static DateTimeOffset? SavedBy(
        Cluster.Jobs.JobState state,
        DateTimeOffset? started,
        IReadOnlyDictionary<string, long> figures,
        JobVault vault
    ) =>
        state == Cluster.Jobs.JobState.Completed
        && started is { } start
        && (!figures.TryGetValue(VaultFigure, out var digest) || digest == vault.Digest())
            ? DataTimeOf(start, figures)
            : null;

    private static DatabaseJob Read(JobOptionsReader reader)
    {
        var settings = BackupSettings.Read(reader, "full", "differential", "incremental", "log");
        var engine = EngineCapabilities.Find(reader.Has(RoleKey) ? null : reader.Text("engine"))
            ?? EngineCapabilities.Default;
        if (!engine.UsesBinaryLog)
            reader.RefuseAny($"does not apply to {engine.Title}.", OptionFileKey, AcceptStatementsKey);
        if (!engine.UsesClone)
            reader.RefuseAny($"does not apply to {engine.Title}.", CloneDirectoryKey);
        if (reader.Text(RoleKey) is { } role)
        {
            return new(
                JobVault.Read(reader),
                settings,
                reader.Text("database") ?? role,
                reader.Text("data") ?? "",
                Engine: null,
                reader.Text("superuser"),
                Socket: null,
                reader.Path("programs")
            )
            {
                Role = role,
            };
        }

        var readsSpool = settings.Type == "log" && engine.UsesSpool;
        reader.Path(readsSpool ? "data" : "spool");
        return new(
            JobVault.Read(reader),
            settings,
            reader.Required("database", "a database job needs the database's name in the vault"),
            readsSpool
                ? reader.RequiredPath("spool", "a database job of type log needs the log archive directory")
                : reader.RequiredPath("data", "a database job needs the server's data directory"),
            reader.Text("engine"),
            reader.Text("superuser"),
            reader.Path("socket"),
            reader.Path("programs")
        )
        {
            OptionFile = reader.Path(OptionFileKey),
            CloneDirectory = reader.Path(CloneDirectoryKey),
            AcceptsStatements = reader.Switch(AcceptStatementsKey),
            ReadsSpool = readsSpool,
        };
    }
}
