using System.Globalization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Recoveries;

/// <summary>Finds the processes that keep a mount busy. It asks no file system, so a hung mount cannot block it.</summary>
internal static class DirectoryUsers
{
    /// <param name="directories">Paths without symbolic links.</param>
    /// <param name="exemptUnits">The leash and systemd units whose processes and their descendants are left out.</param>
    public static List<DirectoryUser> Find(IReadOnlyList<string> directories, IReadOnlyList<string> exemptUnits)
    {
        List<DirectoryUser> users = [];
        foreach (var process in Directory.GetDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(process), CultureInfo.InvariantCulture, out var id))
                continue;
            var used = PathsOf(id)
                .SelectMany(path => directories.Where(directory => RoleDisks.IsWithin(path, directory)))
                .FirstOrDefault();
            if (
                used is not null
                && !ProcessOwners.BelongsTo(id, exemptUnits)
                && ProcessFiles.Read($"{id}", "comm") is { Length: > 0 } name
            )
                users.Add(new(id, name.TrimEnd(), used));
        }

        // A container sees the directory under another path, or keeps it mounted without an open file.
        var elsewhere =
            from mount in MountTable.Read()
            where directories.Contains(mount.Target)
            from user in MountUsers.Find(mount)
            where
                user.ProcessId == 0
                || (
                    !users.Exists(one => one.ProcessId == user.ProcessId)
                    && !ProcessOwners.BelongsTo(user.ProcessId, exemptUnits)
                )
            select new DirectoryUser(user.ProcessId, user.ProcessId == 0 ? $"{user}" : user.Program, mount.Target);
        return [.. users, .. elsewhere];
    }

    private static IEnumerable<string> PathsOf(int id)
    {
        var mapped =
            from line in ProcessFiles.Read($"{id}", "maps").Split('\n')
            let start = line.IndexOf('/', StringComparison.Ordinal)
            where start >= 0
            select line[start..];
        return ProcessFiles.LinkTargetsOf(id).Where(Path.IsPathRooted).Concat(mapped);
    }
}

/// <param name="ProcessId">0 for a bind mount, which <paramref name="Program"/> then describes.</param>
internal sealed record DirectoryUser(int ProcessId, string Program, string Directory);
