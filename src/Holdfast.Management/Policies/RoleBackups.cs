using System.Collections.Immutable;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>Puts the disks of a role into one job, so that each run saves one snapshot of them all. Pure.</summary>
/// <remarks>A group's key lists its disks: <c>shared-volume:db/data+db/wal</c>.</remarks>
internal static class RoleBackups
{
    private const string Prefix = "shared-volume:";
    private const char Separator = '+';

    public static bool IsGroup(string key) => DisksOf(key).Length > 1;

    /// <summary>Returns what the job names of one disk, or of a role's group of disks, are computed from.</summary>
    public static JobStem StemOf(string key) =>
        new(key, IsGroup(key) ? key[Prefix.Length..].Split('/')[0] : key[Prefix.Length..]);

    /// <summary>Returns the key of each disk that a job's key stands for; none for other kinds of items.</summary>
    public static string[] DisksOf(string? key) =>
        key is not null && key.StartsWith(Prefix, StringComparison.Ordinal)
            ? [.. key[Prefix.Length..].Split(Separator).Select(disk => Prefix + disk)]
            : [];

    /// <summary>Sets <see cref="ProtectedThing.Group"/>. A disk that no item matches is reported, not added.</summary>
    public static ImmutableArray<ProtectedThing> Group(
        ImmutableArray<ProtectedThing> things,
        PolicyInventory inventory,
        ICollection<PolicyProblem> warnings
    )
    {
        var known = inventory.Things.Where(thing => thing.Kind == ThingKind.SharedVolume).ToLookup(disk => disk.Role);
        Dictionary<string, ProtectedThing?> groups = [];
        foreach (
            var role in things
                .Where(thing => thing is { Kind: ThingKind.SharedVolume, Role: not null })
                .GroupBy(disk => disk.Role!)
        )
        {
            var disks = role.ToList();
            var omitted = known[role.Key].Select(disk => disk.Name).Except(disks.Select(disk => disk.Name)).ToList();
            if (omitted.Count > 0)
            {
                Warn(
                    $"match only some disks of role {role.Key} and leave out {string.Join(", ", omitted)}, so the role "
                        + $"cannot be recovered from one run. To include them, use shared-volume: \"{role.Key}/*\"."
                );
            }

            if (disks.Count > 1)
                groups[role.Key] = Combine(role.Key, disks, Warn);
        }

        return
        [
            .. things.Select(thing =>
                thing is { Kind: ThingKind.SharedVolume, Role: { } role }
                    ? thing with
                    {
                        Group = groups.GetValueOrDefault(role),
                    }
                    : thing
            ),
        ];

        void Warn(string message) => warnings.Add(new("things", message));
    }

    private static ProtectedThing? Combine(string role, List<ProtectedThing> disks, Action<string> warn)
    {
        var keys = disks.ConvertAll(disk => disk.Exclusions?.Keys() ?? []);
        if (!keys.TrueForAll(own => own.SequenceEqual(keys[0])) || ExcludesOf(disks) is not { } excludes)
        {
            warn(
                $"have exclude patterns for the disks of role {role} that cannot be combined, so each disk is backed up "
                    + "at a different time. Give all of them the same exclusions."
            );
            return null;
        }

        var allowEmpty = disks.Exists(disk => disk.AllowEmpty);
        if (allowEmpty && !disks.TrueForAll(disk => disk.AllowEmpty))
            warn(
                $"set allow-empty for some disks of role {role}. It applies to all of them, because they share a job."
            );
        var name = string.Join(Separator, disks.Select(disk => disk.Name));
        return new(ThingKind.SharedVolume, name, null, role, [.. disks.SelectMany(disk => disk.Paths)], excludes)
        {
            AllowEmpty = allowEmpty,
            Exclusions = disks[0].Exclusions,
        };
    }

    /// <summary>Confines each disk's patterns to that disk. Returns null if one could still match on another.</summary>
    private static ImmutableArray<string>? ExcludesOf(List<ProtectedThing> disks)
    {
        if (disks.TrueForAll(disk => disk.Exclude.SequenceEqual(disks[0].Exclude)))
            return disks[0].Exclude;

        List<string> patterns = [];
        foreach (var disk in disks.Where(disk => !disk.Exclude.IsEmpty))
        {
            var root = RootOf(disk);
            if (root.AsSpan().ContainsAny("\\*?[") || disks.Exists(other => other != disk && IsIn(RootOf(other), root)))
                return null;
            foreach (var text in disk.Exclude)
            {
                var (sign, pattern) = text.StartsWith('!') ? ("!", text[1..]) : ("", text);
                var isRooted = pattern.StartsWith('/');
                if ((isRooted && !IsIn(pattern, root)) || pattern.Split('/').Contains(".."))
                    return null;
                patterns.Add(isRooted ? text : $"{sign}{root}**/{pattern}");
            }
        }

        return [.. patterns];

        static string RootOf(ProtectedThing disk) => disk.Paths[0].TrimEnd('/') + "/";

        static bool IsIn(string path, string root) => path.StartsWith(root, StringComparison.Ordinal);
    }
}
