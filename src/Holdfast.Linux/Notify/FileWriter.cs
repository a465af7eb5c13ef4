using System.Globalization;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>A process that has a file open for writing.</summary>
/// <param name="User">The name of its effective user, or the number if there is no name.</param>
public sealed record FileWriter(int ProcessId, string User)
{
    private const int DoNotSync = 0x4000; // AT_STATX_DONT_SYNC: an unreachable network mount must not block.
    private const int OwnerMayWrite = 0x80;

    /// <summary>Searches all visible processes. The numbers are an <see cref="OpenedFile"/>'s.</summary>
    public static FileWriter? Find(ulong device, ulong inode)
    {
        foreach (var process in Entries("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(process), NumberStyles.None, CultureInfo.InvariantCulture, out var id))
                continue;

            // The mode of a link in /proc/PID/fd shows how the file was opened.
            foreach (var link in Entries($"{process}/fd"))
            {
                if (
                    LibC.statx(LibC.AtCurrentDirectory, link, LibC.AtNoFollow, LibC.BasicStats, out var status) == 0
                    && (status.Mode & OwnerMayWrite) != 0
                    && LibC.statx(LibC.AtCurrentDirectory, link, DoNotSync, LibC.BasicStats, out status) == 0
                    && (OpenDirectory.DeviceOf(status), status.Inode) == (device, inode)
                )
                    return UserIdOf(id) is { } user ? Of(id, user) : null;
            }
        }

        return null;
    }

    /// <summary>Looks up the user's name, which can take long with a directory service.</summary>
    public static FileWriter Of(int processId, uint userId) =>
        new(processId, Account.NameOfUser(userId) ?? userId.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns a process's effective user, or null if the process is gone or not visible.</summary>
    public static uint? UserIdOf(int processId)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}");
        return LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var status) == 0 ? status.User : null;
    }

    private static string[] Entries(string directory)
    {
        try
        {
            return Directory.GetFileSystemEntries(directory);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
