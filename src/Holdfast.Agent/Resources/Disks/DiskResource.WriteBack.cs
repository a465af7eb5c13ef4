using System.ComponentModel;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.Disks;

// While its role has a write-back, the disk writes the snapshot instead of coming online (ADR 89).
internal sealed partial class DiskResource
{
    private const string WriteBackTag = "write-back";
    private static readonly TimeSpan WriteBackPoll = TimeSpan.FromMilliseconds(200);

    private readonly WriteBackWorker _worker = new(context);

    public TimeSpan? StartTimeout => IsHeld ? TimeSpan.FromDays(20) : null;

    private bool IsHeld => context.Role.WriteBack?.Order.Disk == context.Resource.Name.Value;

    /// <summary>
    /// Gets whether the write-back of another disk depends on this one, which the same recovery writes. It then counts as
    /// online without a mount, because it may be damaged or half-written.
    /// </summary>
    private bool IsBypassed =>
        !IsHeld
        && context.Role.WriteBack is { State: not WriteBackState.Reserved } held
        && held.Find(context.Resource.Name.Value) is not null;

    /// <summary>Ends only with an exception: the result is recorded together with a request to stop the role.</summary>
    private async Task WriteBackAsync(CancellationToken cancellationToken)
    {
        var records = context.WriteBacks ?? throw new InvalidOperationException("This context cannot write back.");
        await _worker.StopAsync();
        while (true)
        {
            if (
                records.Find(context.Role.Name) is { State: WriteBackState.Writing } held
                && held.Order.Disk == context.Resource.Name.Value
            )
                await AttemptAsync(records, held, cancellationToken);
            await Task.Delay(WriteBackPoll, context.Time, cancellationToken);
        }
    }

    private async Task AttemptAsync(IWriteBackRecords records, WriteBack held, CancellationToken cancellationToken)
    {
        var (order, path, attempt, request) = (held.Order, held.Order.Device, held.Attempt, _worker.RequestFor(held));
        context.ReportWaiting($"checking snapshot {order.Snapshot[..8]} and {path}");
        var (check, problem) = await _worker.RunAsync(WriteBackPhase.Check, request, cancellationToken);
        if (
            problem is not null
            && (problem.Code.StartsWith("vault.", StringComparison.Ordinal) || problem.Code == "disk.not-found")
        )
            throw ResourceFailure.Of("write-back-failed", problem.Message); // Another owner may succeed.

        if (problem is null)
            await TakeDiskAsync(order, cancellationToken);
        if (problem is null && held.IsPreparing())
        {
            problem = await PrepareAsync(records, held, request, cancellationToken);
            if (problem is null)
                return;
        }
        else if (problem is null)
        {
            if (await records.BeginAttemptAsync(context.Role.Name, order, cancellationToken) is not { } begun)
                return;
            attempt = begun;
            context.Tell("write-back.started", $"Writing snapshot {order.Snapshot[..8]} to {path} on {context.Node}.");
            request = request with { FormatArguments = check!.FormatArguments, Features = check.Features };
            problem = await WriteAsync(request, cancellationToken);
        }

        var error = problem is null ? null : $"{problem.Message} [{problem.Code}]";
        context.Tell(
            error is null ? "write-back.completed" : "write-back.failed",
            error ?? $"Snapshot {order.Snapshot[..8]} was written to {path} and verified."
        );
        await records.EndAttemptAsync(context.Role.Name, attempt, error, cancellationToken);
    }

    private async Task TakeDiskAsync(WriteBackOrder order, CancellationToken cancellationToken)
    {
        DiskHeader header;
        try
        {
            header = ReadHeader(order.Device);
        }
        catch (HoldfastException error)
            when (error.InnerException is Win32Exception { NativeErrorCode: Errno.InputOutput })
        {
            header = DiskHeader.Parse(new byte[4096]); // An unreadable sector is as good as an erased one.
        }

        RefuseStale(header, order.Device);
        var uuid = header.Uuid.Length > 0 ? header.Uuid : order.Uuid ?? "";
        var claim = await IdentifyAsync(header with { Uuid = uuid }, order.Device, cancellationToken);
        await ClaimInStoreAsync(claim, cancellationToken);
        await RefuseMountedAsync(header with { Uuid = uuid }, order.Device, cancellationToken);
        await _lock.TakeAsync(order.Device, cancellationToken);
    }

    private async Task<HelperError?> PrepareAsync(
        IWriteBackRecords records,
        WriteBack held,
        WriteBackRequest request,
        CancellationToken cancellationToken
    )
    {
        SafetyCopy? copy = null;
        if (held.CurrentDisk().NeedsSafetyCopy())
        {
            context.ReportWaiting($"saving {held.Order.Device}");
            var (saved, problem) = await _worker.RunAsync(WriteBackPhase.Save, request, cancellationToken);
            if (problem is not null)
                return problem with
                {
                    Message =
                        $"The safety copy of {held.Order.Device} failed. {problem.Message} "
                        + "To go on without one, cancel the recovery and repeat it with --no-safety-copy.",
                };
            copy = new(saved!.SafetyCopy!, held.Order.Vault);
            context.Tell("write-back.saved", $"{held.Order.Device} was saved as safety copy {copy.Snapshot[..8]}.");
        }

        await records.EndPreparationAsync(context.Role.Name, held.Attempt, copy, cancellationToken);
        return null;
    }

    private async Task<HelperError?> WriteAsync(WriteBackRequest request, CancellationToken cancellationToken)
    {
        var order = request.Order;
        context.ReportWaiting($"writing snapshot {order.Snapshot[..8]} to {order.Device}");
        var phase = order.FileSystem is null ? WriteBackPhase.Image : WriteBackPhase.Format;
        if ((await _worker.RunAsync(phase, request, cancellationToken)).Error is { } problem)
            return problem;
        try
        {
            // An image brings the claim of its time, and a new file system has none.
            var header = await ReadHeaderWithUuidAsync(order.Device, cancellationToken);
            await ClaimAsync(header, order.Device, ClaimState.Claimed, cancellationToken);
            if (context.DataGuard is { } guard && header.Uuid.Length > 0)
            {
                await guard.RecordDiskAsync(context.Role, context.Resource, order, header.Uuid, cancellationToken);
                var written = await IdentifyAsync(header, order.Device, cancellationToken);
                await guard.RecordMountAsync(written, isRestored: true, cancellationToken);
            }

            if (order.FileSystem is not { } fileSystem)
                return null;

            var target = Path.Join(_worker.Directory, Path.GetFileName(order.Path));
            string[] omitted = ["ro", .. request.Features?.UnusableOptions ?? []];
            var options = string.Join(',', Options(fileSystem).Split(',').Except(omitted));
            await MountAsync(header, order.Device, fileSystem, new(target, options, WriteBackTag), cancellationToken);
            var restored = await _worker.RunAsync(WriteBackPhase.Files, request, cancellationToken);
            await context
                .Leash.UnmountAsync(context.Unit, cancellationToken)
                .AsEffectOf("stop-failed", $"{target} could not be unmounted");
            return restored.Error;
        }
        finally
        {
            await _tools.CloseAsync();
        }
    }

    private sealed record MountPlace(string Target, string Options, string Tag);
}
