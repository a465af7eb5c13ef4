namespace Holdfast.Protection.Databases;

/// <summary>Files from which a database server can start.</summary>
/// <param name="Folder">The data folder.</param>
/// <param name="Base">The base backup.</param>
/// <param name="Target">How far it will go when it starts.</param>
/// <param name="Logs">The log files that it needs for that, in order; empty for an engine without them.</param>
/// <param name="Settings">The settings of the recovery, as the engine names them; empty of a dry run.</param>
/// <param name="Bytes">What was written, or of a dry run would be.</param>
public sealed record RestoredDatabase(string Folder, DatabaseSnapshot Base, RecoveryTarget Target, IReadOnlyList<string> Logs, IReadOnlyDictionary<string, string> Settings, long Bytes)
{
    /// <summary>Gets the timeline that recovery follows; null for an engine without timelines.</summary>
    public uint? Timeline { get; init; }

    /// <summary>Gets sentences that say whether it is a copy or a replacement, and how it is configured.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Gets what was left out or changed.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<ReusedTimeline> ReusedTimelines { get; init; } = [];

    /// <summary>Gets the shell command that starts the server.</summary>
    public string? StartCommand { get; init; }

    /// <summary>Gets the shell command that connects to it; null where the source's address applies.</summary>
    public string? ConnectCommand { get; init; }

    /// <summary>Gets how a role runs the server; null unless PostgreSQL's programs and its account are on this machine.</summary>
    public Postgres.PostgresLaunch? Launch { get; init; }

    /// <summary>Gets where the replay ended, if the restore itself has replayed the log.</summary>
    public string? ReachedPoint { get; init; }

    /// <summary>Gets what the restored log contains; null in a dry run.</summary>
    public ReplayEnd? End { get; init; }

    /// <summary>Gets the source's directories and tablespaces that are outside its data directory.</summary>
    public IReadOnlyList<string> OutsideDirectories { get; init; } = [];

    /// <summary>Gets the directories besides <see cref="Folder"/> that recovery may write to.</summary>
    internal IReadOnlyList<string> Tablespaces { get; init; } = [];

    /// <summary>Gets the values that recovery needs for <see cref="Postgres.RecoveryLimits.All"/>.</summary>
    internal IReadOnlyList<int> Limits { get; init; } = [];

    /// <summary>Gets the last WAL record, when recovery has no target that PostgreSQL itself would check.</summary>
    internal Holdfast.Lsn? LastRecord { get; init; }
}
