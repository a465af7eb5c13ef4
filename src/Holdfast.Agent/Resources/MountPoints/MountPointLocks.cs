using System.ComponentModel;
using System.Text;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.MountPoints;

/// <summary>
/// Locks this node's empty mount points (ADR 188). Each is listed in the state directory before it is locked, so that
/// the next agent or the uninstaller can unlock it. A lock that an administrator has set is not listed, and stays.
/// </summary>
internal sealed class MountPointLocks(string stateDirectory)
{
    public const int MostNames = 4;

    private readonly string _file = LockedMountPoints.PathIn(stateDirectory);

    private List<string> Listed => field ??= LockedMountPoints.Read(stateDirectory);

    /// <summary>Creates and locks the given mount points.</summary>
    /// <param name="unlockOthers">Whether the list is complete, so that no other lock is needed.</param>
    /// <returns>The mount points that have files, or could not be locked or unlocked.</returns>
    public List<MountPointFinding> Reconcile(IEnumerable<string> paths, bool unlockOthers)
    {
        List<MountPointFinding> findings = [];
        HashSet<string> needed = [];
        foreach (var path in paths)
        {
            Try(path, "locked", () =>
            {
                var resolved = RecoveryMounts.Resolve(path);
                needed.Add(resolved);
                if (Lock(resolved) is [_, ..] names)
                    findings.Add(new(path, names, null));
            });
        }

        foreach (var path in unlockOthers ? Listed.Except(needed).ToList() : [])
            Try(path, "unlocked", () => Unlock(path));
        return findings;

        void Try(string path, string goal, Action action)
        {
            try
            {
                action();
            }
            catch (Exception error)
                when (error is IOException or UnauthorizedAccessException or Win32Exception or HoldfastException)
            {
                findings.Add(new(path, [], $"could not be {goal}: {error.Message.TrimEnd('.')}"));
            }
        }
    }

    private static MountPointDirectory? TryOpen(string path)
    {
        try
        {
            return MountPointDirectory.Open(path);
        }
        catch (Win32Exception error) when (error.NativeErrorCode is Errno.NoSuchFile or Errno.NotAFolder)
        {
            return null;
        }
    }

    private static MountPointDirectory Create(string path)
    {
        Directory.CreateDirectory(path);
        return MountPointDirectory.Open(path);
    }

    /// <returns>Some of the names in it, if it is not empty.</returns>
    private string[] Lock(string path)
    {
        if (path.Any(char.IsControl))
            throw new IOException("Its path has a control character");
        using var directory = TryOpen(path) ?? Create(path);
        if (!directory.IsLocked && !directory.EnumerateNames().Any())
        {
            if (!Listed.Contains(path))
                Save([.. Listed, path]);
            directory.SetLocked(true);
        }

        // A file may have arrived just before the lock, which would keep its owner from moving it.
        string[] names = [.. directory.EnumerateNames().Take(MostNames).Order(StringComparer.Ordinal)];
        if (names.Length > 0 && Listed.Contains(path))
            Unlock(path);
        return names;
    }

    private void Unlock(string path)
    {
        using var directory = TryOpen(path);
        directory?.SetLocked(false);
        Save([.. Listed.Where(other => other != path)]);
    }

    private void Save(string[] paths)
    {
        var text = Encoding.UTF8.GetBytes(string.Join('\n', [LockedMountPoints.Header, .. paths, ""]));
        DurableFile.Write(_file, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Listed.Clear();
        Listed.AddRange(paths);
    }
}
