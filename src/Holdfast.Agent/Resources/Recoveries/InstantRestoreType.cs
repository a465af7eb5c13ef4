using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary><c>instant-restore</c>: a directory or a database that is writable while it hydrates.</summary>
internal sealed partial class InstantRestoreType()
    : RecoveryResourceType(TypeName, RecoveryKind.InstantRestore, [.. OwnKeys, .. DatabaseKeys])
{
    public const string TypeName = "instant-restore";

    // What an unfinished and a finished restore leave in their target. A start accepts both.
    private const string HiddenDirectory = ".holdfast-instant";
    private const string FinishedAttribute = "trusted.holdfast.instant-restore";

    private static readonly RecoveryKey Ownership = new(
        "ownership-by-name",
        "Whether to find the owners of files by name (yes) or keep their numbers (no). "
            + "By default, the start fails if a number belongs to another account here."
    )
    {
        Option = null,
        SelectsData = true,
        SinceFormat = RestoreJob.ReplaceSourceFormat,
        Requirement = text => Booleans.Parse(text) is null ? "yes or no" : null,
    };

    private static readonly RecoveryKey ReplaceSource = RecoveryKey.Flag(
        "replace-source",
        "The database continues its source's backups: yes or no (the default, an isolated copy)."
    ) with
    {
        SelectsData = true,
    };

    private static readonly RecoveryKey[] OwnKeys =
    [
        RecoveryKey.Directory(
            "target",
            "The directory to restore into. It must be on a disk in depends-on, unless the role has one possible owner."
        ) with
        {
            IsRequired = true,
        },
        RecoveryKey.Argument("snapshot", "A snapshot ID or latest, optionally with :DIR. Set either this or database."),
        RecoveryKey.Argument("database", "The name of a database in the vault."),
        new("hydration-rate", "The limit of hydration per second, such as 50M; 0 pauses it. The default is none.")
        {
            Requirement = text => ByteSize.TryParseRate(text, out _) ? null : "a size such as 50M",
        },
        Ownership,
        ReplaceSource,
    ];

    private static readonly RecoveryKey[] RecoveryTargets =
    [
        new("target-time", "Recover to a time, such as 2026-11-21T13:05:00+01:00. The default zone is UTC.")
        {
            Option = null,
            Requirement = text => ParseTime(text) is null ? "a date and time such as 2026-11-21T13:05:00+01:00" : null,
        },
        new("target-lsn", "Recover to a WAL position (LSN), such as 16/B374D848.")
        {
            Requirement = text => Lsn().IsMatch(text) ? null : "a WAL position such as 16/B374D848",
        },
        RecoveryKey.Number("target-xid", "Recover up to and including a transaction.", 1, ulong.MaxValue),
        RecoveryKey.Flag("immediate", "Recover only to the end of the base backup: yes or no (the default)."),
    ];

    private static readonly RecoveryKey[] DatabaseKeys =
    [
        .. RecoveryTargets
            .Concat([
                new("database-id", "The system identifier, if several databases share the name.") { Option = "--id" },
                RecoveryKey.Number("timeline", "The timeline to follow, if timelines have diverged.", 1, uint.MaxValue),
                new("base", "The base backup to start from. The default is the newest before the target."),
                new("until-snapshot", "Ignore the database's backups after this one."),
                RecoveryKey.Directory("tablespaces", "New directories of tablespaces, by OID or old directory.") with
                {
                    Option = "--tablespace",
                    Shape = PropertyShape.Map,
                },
                RecoveryKey.Flag("pause", "Pause recovery at the target: yes or no (the default)."),
            ])
            .Select(key => key with { SelectsData = true }),
        RecoveryKey.Directory("programs", "PostgreSQL's bin directory. The default is the distribution's."),
    ];

    public override string StateKey => "target";

    public override IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        ReplaceSource.IsSet(resource) && resource.Text("database") is null
            ? base.NewerKeysOf(resource).Append((ReplaceSource.Name, RestoreJob.ReplaceSourceFormat))
            : base.NewerKeysOf(resource);

    public override IEnumerable<(string Key, string Path)> MountPointsOf(ResourceSpec resource)
    {
        var target = resource.RequiredText("target").TrimEnd('/');
        yield return ("target", target);
        if (resource.Text("database") is not null)
            yield return ("target", $"{target}.tablespaces");
        foreach (var directory in resource.Map("tablespaces").Values)
            yield return ("tablespaces", directory.TrimEnd('/'));
    }

    public override IEnumerable<(string Key, string Path)> WrittenPathsOf(ResourceSpec resource) =>
        MountPointsOf(resource);

    /// <summary>Whether a target is mounted or has files. Without either, the command starts a new restore.</summary>
    /// <remarks>The mount table comes first, because listing a mount waits for its server.</remarks>
    public static bool HasData(string target) =>
        RecoveryMounts.FindMounted([target]).Count > 0
        || Directory.Exists(target)
            && Directory.EnumerateFileSystemEntries(target).Any(entry => Path.GetFileName(entry) != "lost+found");

    protected override IEnumerable<string> CommandOf(RoleSpec role, ResourceSpec resource) =>
        [
            .. resource.Text("database") is { } database
                ? (string[])["database", "restore", database]
                : ["restore", resource.RequiredText("snapshot")],
            "--instant",
            "--foreground",
            .. Booleans.Parse(resource.Text(Ownership.Name)) is { } byName
                ? (string[])[byName ? "--ownership-by-name" : "--numeric-owners"]
                : [],
            // With its offset, because the command would read it in each node's own zone.
            .. resource.Text("target-time") is { } time ? (string[])[$"--target-time={ParseTime(time):O}"] : [],
        ];

    protected override bool HasState(string directory) => HasData(directory);

    protected override IEnumerable<(string Key, string Message)> CheckNewState(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node
    )
    {
        var target = StateOf(resource);
        if (RoleDisks.Find(role, resource, target) is not null || RecoveryMounts.FindMounted([target]).Count > 0)
            yield break;
        if (!Directory.Exists(target) || Xattr.Exists(target, FinishedAttribute))
            yield break;

        var names = Directory
            .EnumerateFileSystemEntries(target, "*", new EnumerationOptions { AttributesToSkip = FileAttributes.None })
            .Select(entry => Path.GetFileName(entry))
            .Where(name => name != "lost+found");
        if (names.Any() && !names.Any(name => name.StartsWith(HiddenDirectory, StringComparison.Ordinal)))
            yield return ("target", $"{target} is not empty on node {node}; choose an empty or new directory.");
    }

    protected override IEnumerable<(string Key, string Message)> ValidateKeys(RoleSpec role, ResourceSpec resource)
    {
        var isDatabase = resource.Text("database") is not null;
        if (isDatabase == resource.Text("snapshot") is not null)
            yield return ("snapshot", "set either snapshot or database.");
        RecoveryKey[] misplaced = isDatabase ? [.. RecoveryKeys.Filters, Ownership] : DatabaseKeys;
        foreach (var key in misplaced.Where(key => key.IsSet(resource)))
            yield return (key.Name, isDatabase ? "cannot be combined with database." : "needs the key database.");
        if (RecoveryTargets.Where(key => key.IsSet(resource)).ToList() is [var first, var second, ..])
            yield return (second.Name, $"cannot be combined with {first.Name}; set only one recovery target.");
    }

    // The date is required: a time alone would mean another day after a failover.
    private static DateTimeOffset? ParseTime(string text) =>
        Date().IsMatch(text)
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    [GeneratedRegex("^[0-9]{4}-[0-9]{2}-[0-9]{2}")]
    private static partial Regex Date();

    [GeneratedRegex(@"^[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}\z")]
    private static partial Regex Lsn();
}
