namespace Holdfast.Protection.Tests.Machines;

/// <summary>A real file system in a file, mounted; gone with everything it made when disposed.</summary>
internal sealed class LoopVolume : IDisposable
{
    private readonly TempDirectory _folder = new("holdfast-volume-");

    private LoopVolume()
    {
    }

    public string Mount => _folder["mount"];

    public string Image => _folder["image"];

    public static LoopVolume Make(string sizeMiB, params string[] mkfs)
    {
        var volume = new LoopVolume();
        try
        {
            Directory.CreateDirectory(volume.Mount);
            Run("truncate", "-s", sizeMiB + "M", volume.Image);
            Run(mkfs[0], [.. mkfs[1..], volume.Image]);
            Run("mount", "-o", "loop", volume.Image, volume.Mount);
            return volume;
        }
        catch
        {
            volume.Dispose();
            throw;
        }
    }

    /// <summary>Another disk that has what is on this one now, as after a loss of power: what is only in memory is not there.</summary>
    public LoopVolume WithoutPower()
    {
        var volume = new LoopVolume();
        try
        {
            Directory.CreateDirectory(volume.Mount);
            Run("cp", "--sparse=always", Image, volume.Image);
            Run("mount", "-o", "loop", volume.Image, volume.Mount);
            return volume;
        }
        catch
        {
            volume.Dispose();
            throw;
        }
    }

    /// <summary>Unmounts, and waits until the file system has ended: it lives on in every mount namespace that was made meanwhile, as other tests do for a moment.</summary>
    public void Unmount()
    {
        UnmountWhenIdle(Mount);
        Wait.Until(() => Run("losetup", "--associated", Image).Length == 0, $"the loop device of {Image} to be released");
    }

    /// <summary>A process that a parallel test starts shares this one's open files until its exec, which keeps a mount busy.</summary>
    public static void UnmountWhenIdle(string mount) => Wait.Until(() => TestProcess.Run("umount", mount).ExitCode == 0, $"{mount} to be unmounted");

    public static LoopVolume Xfs() => Make("400", "mkfs.xfs", "-q", "-m", "reflink=1");

    public static LoopVolume Btrfs() => Make("200", "mkfs.btrfs", "-q");

    public static LoopVolume Ext4() => Make("64", "mkfs.ext4", "-q", "-F");

    public static string Run(string program, params string[] arguments)
    {
        var result = TestProcess.Run(program, arguments);
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {result.Errors}");
    }

    public void Dispose()
    {
        if (File.ReadAllText("/proc/self/mounts").Contains($" {Mount} ", StringComparison.Ordinal)) UnmountWhenIdle(Mount);
        _folder.Dispose();
    }
}
