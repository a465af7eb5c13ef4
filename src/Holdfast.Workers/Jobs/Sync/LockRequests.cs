using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Locking;

namespace Holdfast.Workers.Jobs;

/// <summary>Lists and breaks a session's file locks for the agent. Without a coordinator, there are none.</summary>
internal static class LockRequests
{
    public static SyncLockList List(LockCoordinator? locks, SyncRequest request)
    {
        var all = locks?.List() ?? [];
        return new(all.Count, [.. all.Take(request.Limit).Select(InfoOf)]);
    }

    /// <exception cref="HoldfastException">Code <c>sync.not-locked</c>.</exception>
    public static void Break(LockCoordinator? locks, SyncRequest request)
    {
        // The user has the path from the list, where names that are not UTF-8 are escaped.
        var held = locks?.List().FirstOrDefault(held => held.Path.ToString() == request.Path);
        if (held is null || locks!.Break(held.Path) == 0)
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "sync.not-locked",
                $"{request.Path} is not locked.",
                "List the locks with 'holdfast sync locks'."
            );
        }
    }

    private static SyncLockInfo InfoOf(FileLock held) =>
        new(
            held.Path.ToString(),
            held.Endpoint,
            held.Since,
            held.ProcessId is { } process ? $"{held.User} (process {process})" : held.User
        );
}
