using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;

namespace Holdfast.Agent.Resources.Disks;

// While its role has a write-back, the disk writes the snapshot instead of coming online (ADR 89).
internal sealed partial class DiskResource
{
    private const string WriteBackTag = "write-back";
    private static readonly TimeSpan WriteBackPoll = TimeSpan.FromMilliseconds(200);

    private readonly WriteBackWorker _worker = new(context);

    public TimeSpan? StartTimeout => IsHeld ? TimeSpan.FromDays(20) : null;

    private bool IsHeld => context.Role.WriteBack?.Order.Disk == context.Resource.Name.Value;

    /// <summary>Ends only with an exception: the result is recorded together with a request to stop the role.</summary>
    private async Task WriteBackAsync(CancellationToken cancellationToken)
    {
        var records = context.WriteBacks ?? throw new InvalidOperationException("This context cannot write back.");
        await _worker.StopAsync();
        while (true)
        {
            if (records.Find(context.Role.Name) is { State: WriteBackState.Writing } held)
                await AttemptAsync(records, held, cancellationToken);
            await Task.Delay(WriteBackPoll, context.Time, cancellationToken);
        }
    }

    private async Task AttemptAsync(IWriteBackRecords records, WriteBack held, CancellationToken cancellationToken)
    {
        var (order, path, attempt) = (held.Order, held.Order.Device, held.Attempt);
        context.ReportWaiting($"checking snapshot {order.Snapshot[..8]} and {path}");
        var problem = await _worker.RunAsync(WriteBackPhase.Check, order, cancellationToken);
        if (
            problem is not null
            && (problem.Code.StartsWith("vault.", StringComparison.Ordinal) || problem.Code == "disk.not-found")
        )
            throw ResourceFailure.Of("write-back-failed", problem.Message); // Another owner may succeed.

        if (problem is null)
        {
            var header = ReadHeader(path);
            RefuseStale(header, path);
            await RefuseMountedAsync(
                header with
                {
                    Uuid = header.Uuid.Length > 0 ? header.Uuid : order.Uuid ?? "",
                },
                path,
                cancellationToken
            );
            await _lock.TakeAsync(path, cancellationToken);
            if (await records.BeginAttemptAsync(context.Role.Name, order, cancellationToken) is not { } begun)
                return;
            attempt = begun;
            context.Tell("write-back.started", $"Writing snapshot {order.Snapshot[..8]} to {path} on {context.Node}.");
            problem = await WriteAsync(order, cancellationToken);
        }

        var error = problem is null ? null : $"{problem.Message} [{problem.Code}]";
        context.Tell(
            error is null ? "write-back.completed" : "write-back.failed",
            error ?? $"Snapshot {order.Snapshot[..8]} was written to {path} and verified."
        );
        await records.EndAttemptAsync(context.Role.Name, attempt, error, cancellationToken);
    }

    private async Task<HelperError?> WriteAsync(WriteBackOrder order, CancellationToken cancellationToken)
    {
        context.ReportWaiting($"writing snapshot {order.Snapshot[..8]} to {order.Device}");
        if (
            await _worker.RunAsync(
                order.FileSystem is null ? WriteBackPhase.Image : WriteBackPhase.Format,
                order,
                cancellationToken
            ) is
            { } problem
        )
            return problem;
        try
        {
            // An image brings the claim of its time, and a new file system has none.
            var header = ReadHeader(order.Device);
            await ClaimAsync(header, order.Device, ClaimState.Claimed, cancellationToken);
            if (order.FileSystem is not { } fileSystem)
                return null;

            var target = Path.Join(_worker.Directory, Path.GetFileName(order.Path));
            var options = string.Join(',', Options(fileSystem).Split(',').Where(option => option != "ro"));
            await MountAsync(header, order.Device, fileSystem, new(target, options, WriteBackTag), cancellationToken);
            problem = await _worker.RunAsync(WriteBackPhase.Files, order, cancellationToken);
            await context
                .Leash.UnmountAsync(context.Unit, cancellationToken)
                .AsEffectOf("stop-failed", $"{target} could not be unmounted");
            return problem;
        }
        finally
        {
            await _tools.CloseAsync();
        }
    }

    private sealed record MountPlace(string Target, string Options, string Tag);
}
