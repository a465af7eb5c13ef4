namespace Holdfast.Leash.Tests.Running;

/// <summary>An ext4 file system on a loop device, which a leash mounts.</summary>
internal sealed class LoopDisk(RunningLeash leash, string device, string target) : IAsyncDisposable
{
    public string Device { get; } = device;

    public string Target { get; } = target;

    /// <param name="leash">Where it is made.</param>
    /// <param name="below">A folder for what it is made of; null is the leash's own.</param>
    /// <param name="name">The name of the folder that it is mounted upon.</param>
    public static async Task<LoopDisk> CreateAsync(RunningLeash leash, string? below = null, string name = "mounted here")
    {
        var image = Path.Combine(below ?? leash.MakeFile(""), "disk.img");
        await leash.ToolAsync("truncate", "-s", "32M", image);
        await leash.ToolAsync("mkfs.ext4", "-q", image);
        return new(leash, (await leash.ToolAsync("losetup", "--find", "--show", image)).Trim(), leash.MakeFile(name));
    }

    public Task MountAsync(string unit = "orders/data", string? target = null) => leash.Client.MountAsync(new(unit, leash.Warrant(), Device, target ?? Target, "ext4", "noatime,errors=remount-ro", "tag"), default);

    public Task<bool> IsMountedAsync() => TryAsync("mountpoint", "-q", Target);

    public async Task<bool> TryAsync(params string[] command) => (await leash.ToolAsync(["sh", "-c", "\"$@\" && echo yes || echo no", "sh", .. command])).Trim() == "yes";

    public async ValueTask DisposeAsync()
    {
        if (await IsMountedAsync()) await leash.ToolAsync("umount", "-l", Target);
        await leash.ToolAsync("losetup", "--detach", Device);
    }
}
