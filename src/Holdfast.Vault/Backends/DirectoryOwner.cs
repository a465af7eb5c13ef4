using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Vault.Backends;

/// <summary>
/// Gives what root creates in a vault to the owner of its config, who could not read it otherwise. Other accounts
/// cannot give files away, and some file systems have no owners, so a refusal is no error.
/// </summary>
internal sealed class DirectoryOwner(string config)
{
    private readonly Lazy<(uint User, uint Group)?> _owner = new(() =>
        LibC.statx(LibC.AtCurrentDirectory, config, LibC.AtNoFollow, LibC.BasicStats, out var status) == 0
        && status.User != 0
            ? (status.User, status.Group)
            : null
    );

    public void Take(SafeFileHandle file)
    {
        if (
            _owner.Value is var (user, group)
            && LibC.statx(file, "", LibC.AtEmptyPath, LibC.BasicStats, out var status) == 0
            && status.User == 0
        )
            _ = LibC.fchown(file, user, group);
    }

    /// <summary>Follows no link, by which the owner could have replaced the new directory.</summary>
    public void Take(string directory)
    {
        if (_owner.Value is null)
            return;
        var descriptor = LibC.open(directory, LibC.Directory | LibC.NoFollow | LibC.CloseOnExec);
        if (descriptor < 0)
            return;
        using var opened = new SafeFileHandle(descriptor, ownsHandle: true);
        Take(opened);
    }
}
