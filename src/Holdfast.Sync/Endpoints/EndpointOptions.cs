using Holdfast.Sync.Model;
using Holdfast.Sync.Selecting;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>Configures the endpoint of a local directory.</summary>
public sealed record EndpointOptions
{
    public const int DefaultKeepVersionsDays = 30;
    public const int MaxKeepVersionsDays = 36500;

    /// <summary>Gets the directory's path, in the encoding of <see cref="ByteText"/>.</summary>
    public required string Root { get; init; }

    /// <summary>Gets whether a root is refused if any component of its path is a symlink.</summary>
    public bool NoSymlinksInRoot { get; init; }

    /// <summary>Gets exclude patterns in the syntax of backups. A leading slash stands for the root.</summary>
    public IReadOnlyList<string> Excludes { get; init; } = [];

    /// <summary>Gets further exclude patterns, which ignore case.</summary>
    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];

    /// <summary>Gets the session's selection, so that a scan can skip what it will ignore.</summary>
    public PathSelection? Selection { get; init; }

    /// <summary>Gets whether a source excludes the contents of mount points, and a destination marks them.</summary>
    public bool OneFileSystem { get; init; }

    /// <summary>Gets whether a source keeps its index in <see cref="CacheDirectory"/> although it could be written.</summary>
    public bool PrefersCache { get; init; }

    /// <summary>Gets whether a description has <see cref="EndpointDescription.Histories"/>.</summary>
    public bool ListsHistories { get; init; }

    /// <summary>Gets whether opening it removes the unused state of other syncs without a name.</summary>
    public bool ExpiresState { get; init; }

    /// <summary>Gets its membership of a cluster's sync. An index of another membership is discarded.</summary>
    public EndpointMembership? Membership { get; init; }

    /// <summary>Gets whether a multi-way history outlasts a filter that excludes its paths for a while.</summary>
    public bool KeepsExcludedHistory { get; init; }

    /// <summary>Gets the most bytes of kept versions on one file system. The default is a fifth of its size.</summary>
    public long? KeepVersionsSize { get; init; }

    /// <summary>Gets how long overwritten and deleted files are kept. With 0, none is.</summary>
    public int KeepVersionsDays
    {
        get;
        init => field = value is >= 0 and <= MaxKeepVersionsDays ? value : throw EndpointErrors.InvalidRetention(value);
    } = DefaultKeepVersionsDays;

    /// <summary>Gets whether everything that would write in the tree is refused.</summary>
    public bool DryRunOnly { get; init; }

    /// <summary>Gets whether a description says if files can be locked.</summary>
    public bool ChecksLocking { get; init; }

    /// <summary>Gets the use for which a description says if the account can open the state.</summary>
    public StateUse? ChecksState { get; init; }

    /// <summary>Gets how often a watching endpoint scans network mounts.</summary>
    public TimeSpan PollInterval { get; init; } = new Watching.WatcherOptions().PollInterval;

    /// <summary>Gets a callback for warnings that concern no single path. Calls may overlap.</summary>
    public Action<SyncProblem>? OnWarning { get; init; }

    /// <summary>Gets where a read-only source keeps its index. The default is <c>~/.cache/holdfast/sync</c>.</summary>
    public string? CacheDirectory { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
