using System.Globalization;

namespace Holdfast.Protection.Databases;

/// <summary>A Unix socket that is bound to a file.</summary>
/// <param name="Path">As its process wrote it, so it may be relative.</param>
internal sealed record UnixSocket(string Path, ulong Inode, bool IsListening)
{
    private const string Listening = "00010000"; // __SO_ACCEPTCON

    /// <summary>Lists those in the network namespace of a process. The columns are in proc_net(5).</summary>
    /// <param name="process">Its directory in procfs.</param>
    public static IEnumerable<UnixSocket> ListBound(string process) =>
        from line in File.ReadLines($"{process}/net/unix").Skip(1)
        let columns = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)
        where columns is [_, _, _, _, _, _, _, [not '@', ..]] && ulong.TryParse(columns[6], out _)
        select new UnixSocket(
            columns[7],
            ulong.Parse(columns[6], CultureInfo.InvariantCulture),
            columns[3] == Listening
        );
}
