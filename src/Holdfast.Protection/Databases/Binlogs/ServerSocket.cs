using Holdfast.Linux.Databases;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Finds the Unix socket of the server that runs on a data directory.</summary>
internal static class ServerSocket
{
    public const string Default = "/run/mysqld/mysqld.sock";

    /// <summary>The path as the server sees it; null if no server runs there, or it cannot be inspected.</summary>
    public static string? Find(string data)
    {
        if (DatabaseProcesses.At(data, HostProc.Path) is not { } server)
            return null;
        try
        {
            var open = new DirectoryInfo($"{HostProc.Path}/{server.Pid}/fd")
                .EnumerateFileSystemInfos()
                .Select(link => link.LinkTarget)
                .ToHashSet();
            // MySQL opens the socket of its X protocol after the classic one.
            var paths =
                from socket in UnixSocket.ListBound($"{HostProc.Path}/{server.Pid}")
                where socket.IsListening && open.Contains($"socket:[{socket.Inode}]")
                orderby socket.Path.Contains("mysqlx", StringComparison.Ordinal), socket.Inode
                select Path.Combine(server.DataInside, socket.Path);
            return paths.FirstOrDefault();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
