using Holdfast.Linux.Notify;

namespace Holdfast.Sync.Locking;

internal static class LockSupport
{
    /// <summary>Returns why this process cannot lock the files in a directory, or null. It changes nothing.</summary>
    public static string? FindProblem(string root)
    {
        if (!Environment.IsPrivilegedProcess)
            return "the endpoint does not run as root";
        using var directory = OpenDirectory.Open(root);
        return directory is { IsOnSharedFileSystem: true }
            ? "it is on a network or FUSE file system"
            : OpenGate.FindProblem();
    }
}
