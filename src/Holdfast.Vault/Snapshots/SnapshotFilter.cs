namespace Holdfast.Vault.Snapshots;

/// <summary>Which snapshots a command is about, as restic's <c>--host</c>, <c>--path</c> and <c>--tag</c> choose them; empty lists choose all.</summary>
public sealed record SnapshotFilter
{
    /// <summary>Gets everything but the trash.</summary>
    public static SnapshotFilter All { get; } = new();

    /// <summary>Gets the host names of which one must match.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Gets the paths that it must all have.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    /// <summary>Gets lists of tags: one of the lists must be there whole. An empty tag stands for a snapshot without tags.</summary>
    public IReadOnlyList<IReadOnlyList<string>> TagLists { get; init; } = [];

    /// <summary>Gets the volumes of which one must match.</summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    /// <summary>Gets what tells the snapshots of other clusters, which are left out; null to include them.</summary>
    public SnapshotSelector? Owner { get; init; }

    /// <summary>Gets whether forgotten snapshots whose time has not come are chosen too. The default is no.</summary>
    public bool Trash { get; init; }

    /// <summary>
    /// Gets the present time. What a wrong clock dated later is the latest only if there is no other.
    /// </summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Gets this machine's cluster, which knows of recoveries that no snapshot repeats yet.</summary>
    public LocalCluster? Cluster { get; init; }

    /// <summary>Reads <c>tag,tag</c>.</summary>
    public static IReadOnlyList<string> TagList(string text) => Model.Retention.TagLists.Parse(text);

    /// <summary>Whether a snapshot is chosen.</summary>
    public bool Matches(Snapshot snapshot) =>
        (Trash || snapshot.DeleteAfter() is null)
        && (Hosts.Count == 0 || Hosts.Contains(snapshot.Hostname, StringComparer.Ordinal))
        && Owner?.IsOfOtherCluster(snapshot) != true
        && (Volumes.Count == 0 || Volumes.Any(volume => snapshot.Facts.Volumes.Contains(volume, StringComparer.Ordinal)))
        && Paths.All(path => path.Length > 0 && snapshot.Paths.Any(own => own.TrimEnd('/') == path.TrimEnd('/')))
        && (TagLists.Count == 0 || TagLists.Any(list => HasAll(snapshot, list)));

    /// <summary>Whether all tags of a list are there.</summary>
    public static bool HasAll(Snapshot snapshot, IReadOnlyList<string> tags) =>
        Model.Retention.TagLists.HasAll(snapshot.Tags, tags);
}
