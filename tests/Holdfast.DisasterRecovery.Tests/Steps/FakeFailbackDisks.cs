using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>One repaired disk, whose device has the same name as its LUN.</summary>
internal sealed class FakeFailbackDisks : IFailbackDisks
{
    public DiskFacts Disk { get; set; } = new(FakeCluster.Device, StepPlans.Bytes) { IsBlank = true };

    public bool HasForeignReservation { get; set; }

    public bool IsAttached { get; private set; }

    public Task<string> AttachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop)
    {
        IsAttached = true;
        return Task.FromResult(volume.Target);
    }

    public Task RequireAsync(string device, TargetDiskCheck check, CancellationToken stop) =>
        check.Problems(Disk).FirstOrDefault() is { } problem
            ? throw new HoldfastException(ErrorKind.Conflict, "recover.target-refused", problem)
            : Task.CompletedTask;

    public bool TryClearReservation(string device, string role) => !HasForeignReservation;

    public Task DetachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop)
    {
        IsAttached = false;
        return Task.CompletedTask;
    }
}
