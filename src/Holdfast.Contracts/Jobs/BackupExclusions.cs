using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Formatting;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>What a file backup excludes besides its <c>exclude</c> patterns. The keys are restic's options.</summary>
public sealed record BackupExclusions
{
    public const int SinceFormat = 5;

    public const string IgnoringCaseKey = "iexclude";
    public const string FilesKey = "exclude-file";
    public const string FilesIgnoringCaseKey = "iexclude-file";
    public const string IfPresentKey = "exclude-if-present";
    public const string CachesKey = "exclude-caches";
    public const string LargerThanKey = "exclude-larger-than";

    public static IReadOnlyList<PropertyRule> Properties { get; } =
    [
        List(IgnoringCaseKey, "Like exclude, but ignoring case."),
        List(FilesKey, "Absolute paths of files with exclude patterns, one per line. A missing file fails the run."),
        List(FilesIgnoringCaseKey, "Like exclude-file, but ignoring case."),
        List(
            IfPresentKey,
            "Marker files, each NAME or NAME:HEADER. The other contents of their directory are excluded."
        ),
        Text(CachesKey, "Exclude directories that are marked with a CACHEDIR.TAG file: on or off (the default)."),
        Text(LargerThanKey, "Exclude files that are larger than this size, such as 2G."),
    ];

    /// <summary>Gets patterns that ignore case.</summary>
    public IReadOnlyList<string>? IgnoringCase { get; init; }

    /// <summary>Gets the files of patterns, on the node that runs the backup.</summary>
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>Gets the files of patterns that ignore case.</summary>
    public IReadOnlyList<string>? FilesIgnoringCase { get; init; }

    /// <summary>Gets the marker files that exclude their directory, as <c>NAME</c> or <c>NAME:HEADER</c>.</summary>
    public IReadOnlyList<string>? IfPresent { get; init; }

    /// <summary>Gets whether directories with a <c>CACHEDIR.TAG</c> are excluded.</summary>
    public bool? Caches { get; init; }

    /// <summary>Gets the size above which a file is excluded.</summary>
    public string? LargerThan { get; init; }

    /// <summary>Returns the keys of a job; null if it has none of them.</summary>
    public static BackupExclusions? Read(JobOptionsReader reader)
    {
        reader.CheckAbsolute(FilesKey, reader.List(FilesKey));
        reader.CheckAbsolute(FilesIgnoringCaseKey, reader.List(FilesIgnoringCaseKey));
        if (reader.Parse<long?>(LargerThanKey, text => SizeText.Parse(text)) == 0)
            reader.Refuse(
                LargerThanKey,
                "is 0, which would exclude every file that has data. For no limit, remove it."
            );
        return Read(reader.List, reader.Switch(CachesKey), reader.Text(LargerThanKey));
    }

    /// <param name="list">Returns the values of a key.</param>
    /// <returns>Null if nothing is excluded.</returns>
    public static BackupExclusions? Read(Func<string, IReadOnlyList<string>> list, bool caches, string? largerThan)
    {
        return new BackupExclusions
        {
            IgnoringCase = Given(IgnoringCaseKey),
            Files = Given(FilesKey),
            FilesIgnoringCase = Given(FilesIgnoringCaseKey),
            IfPresent = Given(IfPresentKey),
            Caches = caches ? true : null,
            LargerThan = largerThan,
        }.OrNull();

        IReadOnlyList<string>? Given(string key) => list(key) is { Count: > 0 } values ? values : null;
    }

    /// <summary>Returns null if nothing is excluded.</summary>
    public BackupExclusions? OrNull() => Keys().Any() ? this : null;

    /// <summary>Lists the keys that are set, as a job or an item has them in YAML.</summary>
    public IEnumerable<(string Key, PropertyValue Value)> Keys()
    {
        (string Key, IReadOnlyList<string>? Values)[] lists =
        [
            (IgnoringCaseKey, IgnoringCase),
            (FilesKey, Files),
            (FilesIgnoringCaseKey, FilesIgnoringCase),
            (IfPresentKey, IfPresent),
        ];
        foreach (var (key, values) in lists.Where(list => list.Values is { Count: > 0 }))
            yield return (key, PropertyValue.Of(values!));
        if (Caches == true)
            yield return (CachesKey, PropertyValue.Of("on"));
        if (LargerThan is not null)
            yield return (LargerThanKey, PropertyValue.Of(LargerThan));
    }
}
