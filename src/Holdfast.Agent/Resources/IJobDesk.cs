using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources;

/// <summary>Where the jobs of a node are run.</summary>
public interface IJobDesk
{
    /// <summary>The cache directory of the jobs that run as the agent's account; null if there is none.</summary>
    string? OwnCache();

    /// <summary>Begins to decide about a job, or goes on with a worker that an agent before this one started.</summary>
    Task TakeUpAsync(ResourceContext context, HeldUnit? held, CancellationToken cancellationToken);

    /// <summary>Stops its worker, which leaves a checkpoint, and decides no more. Returns when the worker is verified gone.</summary>
    Task PutDownAsync(ResourceContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Has every worker end that may hold a disk which is about to be unmounted: it leaves a checkpoint, or is killed when its grace is over. Returns when that is verified; none of them begins
    /// again before the answer is disposed.
    /// </summary>
    Task<IDisposable> MakeRoomAsync(RoleName role, string folder, CancellationToken cancellationToken);
}
