using Holdfast.Blocks.Devices;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Nbd;

/// <summary>
/// A private directory for Unix sockets. It is in memory if possible, so that it works when a disk is full, and its
/// path is short, because a socket's is limited to 107 bytes.
/// </summary>
public sealed class SocketDirectory : IDisposable
{
    private const string Prefix = "holdfast-sockets-";
    private static readonly string[] Parents = ["/run", "/dev/shm", "/tmp"];

    private readonly ScratchDirectory _directory;

    private SocketDirectory(ScratchDirectory directory) => _directory = directory;

    /// <summary>Creates one, and removes those that killed processes of this account left behind.</summary>
    /// <exception cref="HoldfastException"><c>nbd.socket-failed</c>.</exception>
    public static SocketDirectory Create()
    {
        foreach (var parent in Parents.Where(Directory.Exists))
        {
            try
            {
                return new(ScratchDirectory.CreateUnique(parent, Prefix));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // Not writable by this account: try the next.
            }
        }

        throw new HoldfastException(
            ErrorKind.Unavailable,
            "nbd.socket-failed",
            $"No directory for sockets can be created in {string.Join(", ", Parents)}.",
            "Make one of them writable."
        );
    }

    /// <summary>Finds sockets in the directories of this account, newest first.</summary>
    public static List<string> Find(string pattern) =>
        [
            .. from parent in Parents.Where(Directory.Exists)
            from directory in Directory.GetDirectories(parent, Prefix + "*")
            where
                LibC.statx(LibC.AtCurrentDirectory, directory, LibC.AtNoFollow, LibC.BasicStats, out var status) == 0
                && status.User == LibC.geteuid()
            from socket in TryList(directory, pattern)
            orderby File.GetLastWriteTimeUtc(socket) descending
            select socket,
        ];

    public string PathOf(string name) => Path.Join(_directory.Path, name);

    public void Dispose() => _directory.Dispose();

    private static string[] TryList(string directory, string pattern)
    {
        try
        {
            return Directory.GetFiles(directory, pattern);
        }
        catch (DirectoryNotFoundException)
        {
            return []; // Its process has just ended.
        }
    }
}
