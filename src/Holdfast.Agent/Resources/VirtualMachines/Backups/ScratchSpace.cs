namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Shares out the space for captures, so that together they never fill the disk of the node's state.</summary>
/// <param name="freeBytes">Returns the free space of the directory.</param>
internal sealed class ScratchSpace(string directory, Func<string, long> freeBytes)
{
    private const long MiB = 1 << 20;
    private const long SmallestFile = 2 * MiB;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly Dictionary<GuestFiles, long> _reserved = [];

    public ScratchSpace(string directory)
        : this(directory, path => new DriveInfo(path).AvailableFreeSpace) { }

    public string PathOf(GuestFiles guest) => Path.Join(directory, $"{Path.GetFileName(guest.Directory)}.qcow2");

    /// <summary>Reserves up to half of the space that is left, and returns each disk's limit.</summary>
    public long[] Reserve(GuestFiles guest, IReadOnlyList<GuestDisk> disks)
    {
        Directory.CreateDirectory(directory, OwnerOnly);
        var free = freeBytes(directory);
        var needs = disks.Select(disk => (disk.Length * 1.01) + SmallestFile).ToList();
        lock (_reserved)
        {
            var share = Math.Min(1, (free - _reserved.Values.Sum()) / 2 / needs.Sum());
            long[] limits = [.. needs.Select(need => Math.Max(SmallestFile, (long)(need * share) / MiB * MiB))];
            _reserved[guest] = limits.Sum();
            return limits;
        }
    }

    public void Release(GuestFiles guest)
    {
        if (File.Exists(PathOf(guest)))
            File.Delete(PathOf(guest));
        lock (_reserved)
            _reserved.Remove(guest);
    }
}
