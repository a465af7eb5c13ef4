using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases;

/// <summary>Replaces a data directory with one beside it, and keeps the former. It deletes nothing.</summary>
public static class DataDirectorySwap
{
    /// <summary>A directory in a link's place could be on another disk than the link's target.</summary>
    /// <exception cref="HoldfastException"><c>database.swap-refused</c></exception>
    public static void RequireMovable(string data)
    {
        if (new FileInfo(data).LinkTarget is not null)
            throw Refused($"'{data}' is a symbolic link.", "Name its target in the backup jobs.");
        if (Directory.Exists(data) && DeviceOf(data) != DeviceOf(Path.GetDirectoryName(data)!))
            throw Refused($"'{data}' is a mount point.", "Replace its content with 'holdfast database restore'.");
    }

    /// <summary>It continues after an interruption. With the last two paths exchanged, it undoes the swap.</summary>
    /// <returns>False if the replacement does not exist, as after an earlier run.</returns>
    /// <exception cref="HoldfastException"><c>database.swap-refused</c></exception>
    public static async Task<bool> RunAsync(string data, string replacement, string aside, CancellationToken token)
    {
        if (!Directory.Exists(replacement))
            return false;
        RequireMovable(data);
        if (Directory.Exists(data))
        {
            if (RunningServer.Uses(data))
                throw Refused($"A server still runs on '{data}'.", "Stop it, and make it a resource of the role.");
            if (Path.Exists(aside))
                throw Refused($"'{aside}' already exists.", "Move it away.");
            // Clients may reach their socket through the directory.
            File.SetUnixFileMode(replacement, File.GetUnixFileMode(data));
            Directory.Move(data, aside);
        }
        else if (!Path.Exists(aside))
        {
            Directory.CreateDirectory(aside); // It shows a later run that the swap is done.
        }

        Directory.Move(replacement, data);
        await DatabaseProgram.RunAsync(FileOwner.Self, "sync", ["-f", data], "database.write-failed", token);
        return true;
    }

    private static ulong DeviceOf(string path) => FileStat.Of(LinuxPath.Of(path), follow: true).Device;

    private static HoldfastException Refused(string cause, string hint) =>
        new(ErrorKind.Conflict, "database.swap-refused", $"{cause} It was not replaced.", hint);
}
