using System.Globalization;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Predicts whether <see cref="StateDirectory.Acquire"/> will work, without writing anything.</summary>
internal static class StateAccess
{
    private const int All = Location.Read | Location.Write | Location.Search;

    /// <summary>Returns the cause and the next step; null if the state is usable, or the root is not.</summary>
    public static string? FindProblem(EndpointOptions options, StateUse use)
    {
        try
        {
            using var root = TreeRoot.TryOpen(options);
            if (root is null || !new Location(root.Directory, "."u8).Allows(Location.Read | Location.Search))
                return null;
            var problem = FindInTree(root, use);
            return problem is null || (!use.IsWritten && CanCreate(StateDirectory.CachePath(root, use.SyncId, options)))
                ? null
                : problem;
        }
        catch (HoldfastException)
        {
            return null; // The description of the root reports it.
        }
        catch (LinuxError error)
        {
            return $"{OwnDirectory.Top} in {options.Root} cannot be read: {error.Message}. Check its disk and owner.";
        }
    }

    private static string? FindInTree(TreeRoot root, StateUse use)
    {
        var (account, path) = (NameOf(LibC.geteuid()), $"{root.Name}/{OwnDirectory.Top}");
        var top = new Location(root.Directory, OwnDirectory.Top);
        if (top.TryStat() is null)
        {
            return new Location(root.Directory, "."u8).Allows(All)
                ? null
                : $"{account} cannot create {path} for the sync's index. Set the endpoint's user, or run "
                    + $"{Command("install", "-d", "-m", "700", "-o", account, path)} on its node.";
        }

        if (FindObstacle(top, use) is not { } owner)
            return null;
        if (owner == LibC.geteuid())
            return $"{account} cannot write in {path}. Check its permissions, and that its disk is not read-only.";

        // The numbered files are kept versions, which are restored with the owner that they have.
        var kept = $"*/{OwnDirectory.Top}/{VersionStore.Name}/*/[0-9]*";
        return $"{account} cannot use the sync's state in {path}, which belongs to {NameOf(owner)}. "
            + $"Keep that user, or stop the sync if it is running ('holdfast role stop {use.SyncId}') "
            + $"and run {Command("find", path, "!", "-path", kept, "-exec", "chown", "-h", account, "{}", "+")} "
            + "on the endpoint's node.";
    }

    // The command has single quotes of its own, and an error's code may follow it.
    private static string Command(params string[] words) => $"`{ShellCommand.Format(words)}`";

    /// <summary>Returns the owner of the first directory or file that the account cannot use.</summary>
    private static uint? FindObstacle(Location top, StateUse use)
    {
        if (OwnerIfClosed(top) is { } owner)
            return owner;
        using var directory = top.OpenDirectory();
        var closed = OwnerIfClosed(new(directory, StateDirectory.ParentName))
            ?? (use.IsWritten ? OwnerIfClosed(new(directory, VersionStore.Name)) : null);
        if (closed is not null)
            return closed;

        using var state = OwnDirectory.TryOpen(directory, $"{StateDirectory.ParentName}/{use.SyncId}", LibC.PathOnly);
        if (state is null)
            return null;
        if (!OwnDirectory.IsOwn(state))
            return DiskStat.Of(state).Uid;
        return VolumeStat.Of(state).IsNative
            ? OwnDirectory
                .List(state)
                .Select(entry => entry.TryStat()?.Uid)
                .FirstOrDefault(uid => uid is not null && uid != LibC.geteuid())
            : null;
    }

    private static uint? OwnerIfClosed(Location directory) =>
        directory.TryStat() is { } found && !directory.Allows(All) ? found.Uid : null;

    private static bool CanCreate(string path)
    {
        var nearest = PathParts.SelfAndAncestors(path).First(Directory.Exists);
        using var directory = Descriptor.OpenAt(
            LibC.AtCurrentDirectory,
            LinuxPath.Of(nearest).Terminated,
            LibC.PathOnly,
            0
        );
        return new Location(directory, "."u8).Allows(All);
    }

    private static string NameOf(uint user) => Account.NameOfUser(user) ?? user.ToString(CultureInfo.InvariantCulture);
}
