using Holdfast.Agent.Access;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Scheduling;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Status;

/// <summary>Writes the feed for one reader, and remembers what that reader has.</summary>
internal sealed class FeedWriter(ClusterOperations operations, JobOperations jobs, Caller caller, TimeProvider time)
{
    private Dictionary<RoleName, long> _roles = [];
    private Dictionary<RoleName, (JobInfo Job, long Ledger)> _jobs = [];
    private long? _news;
    private DateTimeOffset? _due;

    public FeedUpdate Next(AgentInfo agent, ClusterStatus? status, long news)
    {
        // A job whose owner is down becomes due without a commit.
        if (status is null && news == _news && !(_due <= time.GetUtcNow()))
            return new(agent, news, status);
        _news = news;
        var view = operations.Situation().View;
        return new(agent, news, status, RolesOf(view), JobsOf(view));
    }

    private static FeedChanges<TItem>? Compare<TMark, TItem>(
        ref Dictionary<RoleName, TMark> sent,
        Dictionary<RoleName, TMark> present,
        Func<RoleName, TItem> describe
    )
        where TMark : struct, IEquatable<TMark>
    {
        var before = sent;
        sent = present;
        List<TItem> changed =
        [
            .. from one in present
            where !before.TryGetValue(one.Key, out var mark) || !mark.Equals(one.Value)
            select describe(one.Key),
        ];
        List<string> removed = [.. before.Keys.Where(name => !present.ContainsKey(name)).Select(name => name.Value)];
        return changed.Count + removed.Count == 0 ? null : new(changed, removed);
    }

    private FeedChanges<RoleDeclaration>? RolesOf(ClusterView view) =>
        Compare(
            ref _roles,
            view.Roles.Where(role => role.Value.Value.Sync is null)
                .ToDictionary(role => role.Key, role => role.Value.Revision),
            name => new RoleDeclaration(name.Value, caller.Show(view.Roles[name].Value))
        );

    private FeedChanges<JobRuns>? JobsOf(ClusterView view)
    {
        var all = jobs.List(view).ToDictionary(job => new RoleName(job.Name));
        _due = all.Values.Min(job => job.Next);

        // Runs do not compare by value. The ledger's revision stands for them.
        var marks = all.ToDictionary(
            job => job.Key,
            job => (job.Value with { Last = null, Present = null }, view.Ledgers.GetValueOrDefault(job.Key).Revision)
        );
        return Compare(ref _jobs, marks, name => new JobRuns(all[name], [.. RunsOf(name)]));

        IEnumerable<RunInfo> RunsOf(RoleName job) =>
            view.Ledgers.TryGetValue(job, out var ledger) ? ledger.Value.Runs.Select(RunReport.Describe) : [];
    }
}
