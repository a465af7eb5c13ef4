using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Freezes a role's disks through the agent, so that the leash owns the freeze.</summary>
internal sealed class LeashFreezer(IReadOnlyList<string> mountPoints, WorkerTalk talk) : IDiskFreezer
{
    public IReadOnlyList<string> MountPoints => mountPoints;

    public Task BeginAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken) =>
        talk.FreezeAsync(frozen, begins: true, cancellationToken);

    public Task ChangeAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken) =>
        talk.FreezeAsync(frozen, begins: false, cancellationToken);
}
