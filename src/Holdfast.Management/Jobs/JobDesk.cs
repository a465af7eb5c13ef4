using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Jobs;

/// <summary>Begins work that somebody wants once: a job like any other, under the leash, with a row in the ledger and progress that anybody can see. It is deleted a week after (<see cref="JobKeeper"/>).</summary>
internal sealed class JobDesk(AgentLink agent, ClusterFollower follower)
{
    private static readonly TimeSpan Kept = TimeSpan.FromDays(7);

    /// <summary>Makes a job and asks for its run.</summary>
    /// <param name="what">How its name begins.</param>
    /// <param name="node">Where it runs.</param>
    /// <param name="options">What it does.</param>
    /// <returns>The run's id in the history, and the job's name.</returns>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>, or what the node says of the declaration.</exception>
    public async Task<(string Operation, string Job)> BeginAsync(string what, string node, IWritableJob options, Person by, CancellationToken cancellationToken)
    {
        node = NodeName.Normalize(node);
        if (follower.Status?.Nodes.All(known => known.Name != node) != false) throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"Node '{node}' does not exist.", "List nodes with GET /api/v1/nodes.");
        var job = $"{what}-{Convert.ToHexStringLower(Guid.NewGuid().ToByteArray())[..10]}";
        var format = options.Write().Kind.SinceFormat == 1 ? 1 : (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format; // Asking waits for nodes that are down.
        await agent.CallAsync(ClusterApi.Apply, Declare(job, node, options.ForFormat(format)), cancellationToken, by.Caller);
        var run = await agent.CallAsync(JobApi.Run.At(job), cancellationToken, by.Caller);
        return ($"{job}:{run.Run}", job);
    }

    /// <summary>The declaration of an on-demand job on one node.</summary>
    internal static string Declare(string job, string node, IWritableJob options)
    {
        var yaml = new YamlBuilder().Add("kind", "Job").Add("name", job);
        foreach (var (key, value) in options.Write().Properties) yaml.Add(key, value);
        return yaml.Add("placement", new YamlBuilder().Add("required", new[] { node })).Add("user", Environment.UserName).Add("remove-after", Durations.Format(Kept)).ToString();
    }
}
