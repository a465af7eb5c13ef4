using System.Runtime.CompilerServices;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;

namespace Holdfast.Management.Feed;

/// <summary>The operations of <see cref="FeedApi"/>. An agent that lacks them is asked once for each role.</summary>
internal sealed class AgentQueries(AgentLink agent)
{
    private const int PollsPerReading = 7;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Whether an error says that the agent is of a release without the operation.</summary>
    public static bool IsUnknown(HoldfastException error) =>
        error is { Code: "agent.answer", Kind: ErrorKind.NotFound };

    /// <summary>Stands in for the feed for 15 seconds: reads everything once, and then only the status.</summary>
    public async IAsyncEnumerable<FeedUpdate> PollAsync(
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken token
    )
    {
        var roles = await DeclarationsAsync(token);
        List<JobRuns> jobs = [];
        foreach (var job in await agent.CallAsync(JobApi.List, token))
        {
            if (job is { Last: null, Present: null })
                jobs.Add(new(job, []));
            else if (await FindAsync(JobApi.Get.At(job.Name), token) is { } detail)
                jobs.Add(new(detail.Job, detail.Runs));
        }

        yield return await ReadStatusAsync() with
        {
            Roles = new(roles, []),
            Jobs = new(jobs, []),
        };
        for (var poll = 0; poll < PollsPerReading; poll++)
        {
            await Task.Delay(PollInterval, time, token);
            yield return await ReadStatusAsync();
        }

        async Task<FeedUpdate> ReadStatusAsync()
        {
            var status = await agent.CallAsync(ClusterApi.Get, token);
            return new(await agent.CallAsync(AgentApi.Get, token), status.Revision, status);
        }
    }

    public async Task<IReadOnlyList<RoleDeclaration>> DeclarationsAsync(CancellationToken token)
    {
        try
        {
            return await agent.CallAsync(FeedApi.ListDeclarations, token);
        }
        catch (HoldfastException error) when (IsUnknown(error))
        {
            List<RoleDeclaration> roles = [];
            foreach (var role in await agent.CallAsync(RoleApi.List, token))
            {
                if (await FindAsync(RoleApi.Get.At(role.Name), token) is { } detail)
                    roles.Add(new(role.Name, detail.Declaration));
            }

            return roles;
        }
    }

    /// <summary>Returns the standby that would win each role that has one.</summary>
    /// <param name="wanted">The roles that an older agent is asked about.</param>
    public async Task<Dictionary<string, Standby>> SuccessorsAsync(IEnumerable<string> wanted, CancellationToken token)
    {
        try
        {
            return (await agent.CallAsync(FeedApi.ListSuccessors, token)).ToDictionary(
                one => one.Role,
                one => one.Standby
            );
        }
        catch (HoldfastException error) when (IsUnknown(error))
        {
            Dictionary<string, Standby> winners = [];
            foreach (var role in wanted)
            {
                var standbys = await FindAsync(RoleApi.ListStandbys.At(role), token);
                if (standbys?.FirstOrDefault(standby => standby.WouldWin) is { } winner)
                    winners[role] = winner;
            }

            return winners;
        }
    }

    /// <returns>Null if the role has just been deleted.</returns>
    public async Task<T?> FindAsync<T>(Contract<T> call, CancellationToken token)
        where T : class
    {
        try
        {
            return await agent.CallAsync(call, token);
        }
        catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
        {
            return null;
        }
    }
}
