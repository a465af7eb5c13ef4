using Holdfast.Linux.Databases;

namespace Holdfast.Linux.Mounts;

/// <summary>Finds what is bind-mounted on this host and in its containers.</summary>
public static class BindMounts
{
    /// <summary>Returns the last names of the mounted files and directories. Only root sees every container.</summary>
    public static HashSet<string> SourceNames()
    {
        HashSet<string?> namespaces = [];
        HashSet<string> names = [];
        foreach (var process in ProcessEntry.All(HostProc.Path))
        {
            try
            {
                if (namespaces.Add(process.Link("ns/mnt")))
                    names.UnionWith(process.Mounts.Select(mount => Path.GetFileName(mount.Root)));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // It has exited, or it belongs to another account.
            }
        }

        return names;
    }
}
