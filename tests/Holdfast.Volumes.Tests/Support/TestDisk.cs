using Microsoft.Win32.SafeHandles;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>A file system on a loop device, in a temporary directory.</summary>
internal sealed class TestDisk : IAsyncDisposable
{
    private readonly TempDirectory _directory = new("hf-volume-");
    private readonly string _options;

    private TestDisk(string fileSystem) => _options = fileSystem == "ext4" ? "loop,noinit_itable,commit=600" : "loop";

    public string Workspace => _directory.Path;

    public string Path => $"{Workspace}/disk";

    public static async Task<TestDisk> CreateAsync(string fileSystem = "ext4", int megabytes = 400, int inodes = 30_000)
    {
        var disk = new TestDisk(fileSystem);
        var format = fileSystem == "ext4" ? $"mkfs.ext4 -q -N {inodes} -E lazy_journal_init=1" : "mkfs.xfs -q";
        await disk.RunAsync($"chmod 755 .; mkdir disk; truncate -s {megabytes}M disk.img; {format} disk.img");
        await disk.RunAsync($"mount -o {disk._options} disk.img disk");
        return disk;
    }

    public Task<string> RunAsync(string script) => Shell.RunAsync(Workspace, script);

    public Task RemountAsync() => RunAsync($"umount disk; mount -o {_options} disk.img disk");

    /// <summary>Drops everything that is not on the disk yet. Every call fails until the next mount.</summary>
    public unsafe void CutPower()
    {
        const uint Shutdown = 0x8004587D; // FS_IOC_SHUTDOWN
        var withoutLogFlush = 2;
        using var root = new SafeFileHandle(LibC.open(Path, LibC.Directory | LibC.CloseOnExec), ownsHandle: true);
        Assert.Equal(0, LibC.ioctl(root, Shutdown, &withoutLogFlush));
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }
}
