using Holdfast.Linux.Databases;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Finds the Unix socket of the server that runs on a data directory.</summary>
internal static class ServerSocket
{
    public const string Default = "/run/mysqld/mysqld.sock";

    private const string Listening = "00010000"; // __SO_ACCEPTCON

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
            // The columns are in proc_net(5). MySQL opens the socket of its X protocol after the classic one.
            var paths =
                from line in File.ReadLines($"{HostProc.Path}/{server.Pid}/net/unix")
                let columns = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)
                where columns is [_, _, _, Listening, _, _, _, [not '@', ..]] && open.Contains($"socket:[{columns[6]}]")
                orderby columns[7].Contains("mysqlx", StringComparison.Ordinal), BinlogPosition.ParseOffset(columns[6])
                select Path.Combine(server.DataInside, columns[7]);
            return paths.FirstOrDefault();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
