using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Tests.Support;

/// <summary>An ext4 at <c>disk</c> in a workspace, whose power a test can cut.</summary>
internal sealed class CrashDisk
{
    private const string Mount = "mount -o loop,noinit_itable,commit=600 disk.img disk";

    private readonly Workspace _workspace;

    private CrashDisk(Workspace workspace) => _workspace = workspace;

    public static async Task<CrashDisk> CreateAsync(Workspace workspace)
    {
        var disk = new CrashDisk(workspace);
        await disk.RunAsync(
            $"mkdir disk; truncate -s 400M disk.img; mkfs.ext4 -q -b 4096 -E lazy_journal_init=1 disk.img; {Mount}"
        );
        return disk;
    }

    /// <summary>Stops the file system without writing its journal or any dirty page.</summary>
    public unsafe void PowerOff()
    {
        const uint Shutdown = 0x8004587D; // FS_IOC_SHUTDOWN
        var withoutLogFlush = 2;
        var descriptor = LibC.open(_workspace["disk"], LibC.Directory | LibC.CloseOnExec);
        using var root = new SafeFileHandle(descriptor, ownsHandle: true);
        Assert.Equal(0, LibC.ioctl(root, Shutdown, &withoutLogFlush));
    }

    /// <summary>
    /// Mounts a copy of the image. A mount namespace of another test can keep the stopped file system alive, and
    /// mounting the same image would return that one.
    /// </summary>
    public Task PowerOnAsync() =>
        RunAsync(
            $"until umount disk; do sleep 0.1; done; cp --sparse=always disk.img next.img; mv next.img disk.img; {Mount}"
        );

    private async Task RunAsync(string script) =>
        (await _workspace.RunAsync("sh", "-ec", $"cd \"$0\"; {script}", _workspace.Root)).Succeeded();
}
