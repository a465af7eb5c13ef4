using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Chooses snapshots for commands, jobs and helpers.</summary>
internal static class SnapshotSelection
{
    // A restore must not wait long for an agent that hangs.
    private static readonly TimeSpan AgentLimit = TimeSpan.FromSeconds(8);

    /// <summary>The filter when no option is given.</summary>
    public static SnapshotFilter Any(TimeProvider time) => new() { Now = time.GetUtcNow() };

    /// <summary>The filter of a job, with what its cluster knows.</summary>
    public static SnapshotFilter ForJob(WorkerAssignment job, TimeProvider time)
    {
        var selector = new SnapshotSelector(time.GetUtcNow())
        {
            Cluster = job.Cluster,
            Predecessors = (job.Predecessors ?? [])
                .DistinctBy(one => one.Id)
                .ToDictionary(one => one.Id, one => one.Until),
            Forks = job.Forks.ToHistory(),
        };
        var volumes = job.Attached.Select(volume => (volume.Id, volume.Folder));
        return Any(time) with { Cluster = new(selector, job.Node, job.Nodes ?? [job.Node], [.. volumes]) };
    }

    /// <summary>The filter of a helper. Only <c>latest</c> depends on the cluster.</summary>
    public static Task<SnapshotFilter> ForHelperAsync(string? name, TimeProvider time, CancellationToken token) =>
        Any(time).WithClusterAsync(SnapshotChoice.Parse(name ?? "").IsLatest ? LocalAgent : null, time, token);

    /// <summary>Gets the socket of the agent that started this helper.</summary>
    public static AgentSocket LocalAgent => AgentSocket.Find(null, Environment.GetEnvironmentVariable);

    /// <summary>Adds what this machine's cluster knows. Without an answer, the vault alone decides.</summary>
    public static async Task<SnapshotFilter> WithClusterAsync(
        this SnapshotFilter filter,
        AgentSocket? socket,
        TimeProvider time,
        CancellationToken token
    )
    {
        if (socket is null || !File.Exists(socket.Path))
            return filter;
        try
        {
            using var agent = new NodeApiClient(socket, time) { AnswerLimit = AgentLimit };
            var layout = await agent.CallAsync(DisasterRecoveryApi.GetLayout, token);
            return filter with
            {
                Cluster = new(
                    layout.SelectorAt(filter.Now),
                    (await agent.CallAsync(AgentApi.Get, token)).Node ?? "",
                    [.. layout.Nodes.Select(node => node.Name)],
                    [.. layout.Volumes.Select(volume => (volume.Id, volume.Path))]
                ),
            };
        }
        catch (HoldfastException)
        {
            return filter;
        }
    }

    /// <summary>The snapshots that are named, or without names those that match the filter.</summary>
    /// <param name="warn">Is told of newer snapshots that <c>latest</c> skips.</param>
    public static IReadOnlyList<Snapshot> Choose(
        IReadOnlyList<Snapshot> all,
        IReadOnlyList<string> names,
        SnapshotFilter filter,
        Action<string>? warn = null
    ) =>
        names.Count == 0
            ? [.. all.Where(filter.Matches)]
            :
            [
                .. names
                    .Select(name => SnapshotChoice.Parse(name).Find(all, filter, warn))
                    .DistinctBy(snapshot => snapshot.Id),
            ];
}
