using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Finds items that contain a vault of their own policy. A backup does not skip its vault by itself.</summary>
internal static class VaultOverlap
{
    /// <summary>Compares paths as they are written; it cannot see symbolic links or bind mounts.</summary>
    public static IEnumerable<PolicyProblem> Warnings(
        IEnumerable<ProtectedThing> things,
        IEnumerable<PolicyVault> vaults,
        PolicyInventory inventory
    ) =>
        from vault in vaults
        where vault.Location.StartsWith('/')
        let directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(vault.Location))
        from thing in things
        where !thing.Class.SkipsVault && Reads(thing, directory, inventory)
        select new PolicyProblem(
            "things",
            $"include vault {vault.Name}, so every backup of {thing.Name} also stores the vault's own files, and the vault keeps growing. "
                + $"Exclude {directory}, or use a vault elsewhere."
        );

    private static bool Reads(ProtectedThing thing, string directory, PolicyInventory inventory)
    {
        if (thing.Exclude.Any(pattern => Excludes(pattern, directory)))
            return false;
        var root = thing.Paths.Where(path => Contains(path, directory)).MaxBy(path => path.Length);
        if (root is null || !thing.Class.StaysOnOneFileSystem)
            return root is not null;

        // The other kinds stay within one file system.
        return !inventory
            .Things.Where(volume => volume.Node == thing.Node || volume.Kind == ThingKind.SharedVolume)
            .SelectMany(volume => volume.Mounts)
            .Any(mount => mount.Length > root.Length && Contains(mount, directory));
    }

    private static bool Contains(string above, string path) => Parts(path).AsSpan().StartsWith(Parts(above));

    // Understands names, paths, * and ?. Other patterns match nothing, which leaves a needless warning.
    private static bool Excludes(string pattern, string directory)
    {
        var (wanted, parts) = (Parts(pattern), Parts(directory));
        if (pattern.StartsWith('/') && wanted is [.. var parent, "*" or "**"])
            wanted = parent;
        var starts = Math.Min(parts.Length - wanted.Length + 1, pattern.StartsWith('/') ? 1 : parts.Length);
        return Enumerable
            .Range(0, Math.Max(starts, 0))
            .Any(start => wanted.Zip(parts.Skip(start), Pattern.Matches).All(matches => matches));
    }

    private static string[] Parts(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries);
}
