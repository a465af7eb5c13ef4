using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Volumes;

namespace Holdfast.Workers.Jobs;

/// <summary>The disks of roles that a job reads, held for as long as its worker is at it.</summary>
internal sealed class HeldDisks : IDisposable
{
    private readonly List<(NeededDisk Disk, HeldMount Mount)> _held = [];
    private readonly string _node;

    private HeldDisks(string node) => _node = node;

    /// <summary>Takes hold of all of them.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.disk-missing</c>: one is not mounted.</exception>
    public static HeldDisks Take(IEnumerable<NeededDisk> disks, string node)
    {
        var held = new HeldDisks(node);
        try
        {
            foreach (var disk in disks) held._held.Add((disk, (disk.Device is { } device ? HeldMount.TryTake(disk.Folder, device) : null) ?? throw held.Missing(disk)));
            return held;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Makes sure that what was read is what is on them.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.disk-missing</c>.</exception>
    public void EnsureInPlace()
    {
        foreach (var (disk, mount) in _held)
        {
            if (!mount.IsInPlace) throw Missing(disk);
        }
    }

    public void Dispose()
    {
        foreach (var (_, mount) in _held) mount.Dispose();
    }

    private HoldfastException Missing(NeededDisk disk) => new(
        ErrorKind.Unavailable, "worker.disk-missing", $"The disk of {disk.Role} is not mounted on {disk.Folder} of {_node}, so the job cannot use it.",
        $"Run the job on the role's owner with placement: {{ with: {disk.Role} }}. See 'holdfast role explain {disk.Role}'.");
}
