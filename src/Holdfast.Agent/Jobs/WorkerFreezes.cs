using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>Answers the freeze requests of one worker. Not thread-safe.</summary>
/// <param name="role">The role whose disks it may freeze; null refuses every request.</param>
internal sealed class WorkerFreezes(
    Func<RoleName, CancellationToken, Task<BackupFreeze>>? begin,
    RoleName? role,
    Action<string> log
)
{
    private BackupFreeze? _freeze;

    /// <summary>Gets whether writers may be waiting for the worker's next request.</summary>
    public bool IsActive => _freeze is { IsOver: false };

    /// <summary>Returns the role whose disks a job reads, if there is exactly one.</summary>
    public static RoleName? RoleOf(IEnumerable<NeededDisk> disks) =>
        disks.Select(disk => disk.Role).Distinct().ToList() is [var only] ? new RoleName(only) : null;

    public async Task<WorkerAnswer> AnswerAsync(WorkerMessage.Freeze request, CancellationToken cancellationToken)
    {
        var problem = await ChangeAsync(request, cancellationToken);
        return new(null, Granted: problem is null, problem, Freeze: request.Number);
    }

    public Task EndIfExpiredAsync() => _freeze is { IsExpired: true } ? EndAsync() : Task.CompletedTask;

    public Task EndAsync() => _freeze?.EndAsync() ?? Task.CompletedTask;

    private async Task<string?> ChangeAsync(WorkerMessage.Freeze request, CancellationToken cancellationToken)
    {
        if (role is not { } name || begin is null)
            return "the agent restarted during this run";
        if (request.Begins)
        {
            await EndAsync();
            try
            {
                _freeze = await begin(name, cancellationToken);
            }
            catch (HoldfastException refused)
            {
                return refused.Message.TrimEnd('.');
            }
        }

        if (_freeze is null)
            return "no freeze is active";
        if (request is { Begins: true, MountPoints.Count: 0 })
        {
            _freeze.Reserve();
            return null;
        }

        var problem = await _freeze.ChangeAsync(request.MountPoints, cancellationToken);
        if (problem is null && _freeze is { IsOver: true, HasFrozen: true })
            log($"the disks of {name} were frozen for {_freeze.Elapsed.TotalMilliseconds:0} ms");
        return problem;
    }
}
