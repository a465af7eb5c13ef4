using System.ComponentModel;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Accounts;

/// <summary>
/// Lets a process of root work in another account's directories, where any path may be a link. Root stays the saved
/// user ID only: the account cannot trace the process, and the programs that it starts have no way back.
/// </summary>
public static unsafe class RootDrop
{
    private static uint? _user;

    /// <summary>Makes every thread of this process act as the account, for good.</summary>
    /// <exception cref="Win32Exception">The process is not root's.</exception>
    public static void To(Account account)
    {
        var (user, group) = (account.UserId, account.Groups[0]);
        fixed (uint* groups = account.Groups)
        {
            if (
                LibC.setgroups((nuint)account.Groups.Length, groups) != 0
                || LibC.setresgid(group, group, 0) != 0
                || LibC.setresuid(user, user, 0) != 0
            )
                throw new Win32Exception();
        }

        _user = user;
    }

    /// <summary>Runs a synchronous call with root's access to files, if that was dropped. Other threads are unaffected.</summary>
    public static T WithRootFiles<T>(Func<T> call)
    {
        if (_user is not { } user)
            return call();
        var (group, _) = (LibC.setfsgid(0), LibC.setfsuid(0));
        try
        {
            return call();
        }
        finally
        {
            _ = (LibC.setfsuid(user), LibC.setfsgid(group));
        }
    }
}
