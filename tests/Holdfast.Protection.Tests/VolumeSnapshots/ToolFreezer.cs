using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.Tests.VolumeSnapshots;

/// <summary>Freezes with <c>fsfreeze</c>, without a time limit.</summary>
internal sealed class ToolFreezer(params string[] mountPoints) : IDiskFreezer, IDisposable
{
    private readonly List<string> _frozen = [];

    public IReadOnlyList<string> MountPoints => mountPoints;

    public int Freezes { get; private set; }

    /// <summary>Gets what runs just before a mount point is frozen.</summary>
    public Action<string> BeforeFreezing { get; init; } = _ => { };

    /// <summary>Gets whether the end of each freeze reports that a disk was thawed early.</summary>
    public bool Expires { get; init; }

    public Task BeginAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken)
    {
        Freezes++;
        return ChangeAsync(frozen, cancellationToken);
    }

    public Task ChangeAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken)
    {
        Set(frozen);
        return Expires && frozen.Count == 0
            ? throw new HoldfastException(ErrorKind.Unavailable, "freeze.failed", "Its time limit expired.")
            : Task.CompletedTask;
    }

    public void Dispose() => Set([]);

    private void Set(IReadOnlyList<string> frozen)
    {
        foreach (var mountPoint in frozen.Except(_frozen).ToList())
        {
            BeforeFreezing(mountPoint);
            TestProcess.Run("fsfreeze", "--freeze", mountPoint).Succeeded();
            _frozen.Add(mountPoint);
        }

        foreach (var mountPoint in _frozen.Except(frozen).ToList())
        {
            TestProcess.Run("fsfreeze", "--unfreeze", mountPoint).Succeeded();
            _frozen.Remove(mountPoint);
        }
    }
}
