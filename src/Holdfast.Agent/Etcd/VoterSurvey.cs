using System.Collections.Concurrent;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Planning;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>Asks etcd on demand who votes. The result is null without etcd, and while no member has a leader.</summary>
internal sealed class VoterSurvey(LocalNode local, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StatusWait = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan HealthyLifetime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<string, EtcdCluster> _clients = new();
    private readonly Lock _gate = new();
    private Round? _round;

    /// <summary>Asks every member now, and waits for those that are slow.</summary>
    public async Task<ObservedVoters?> AskAsync(CancellationToken cancellationToken) =>
        FindVoters() is { } voters ? await SurveyAsync(voters, cancellationToken) : null;

    /// <summary>Asks until a result is accepted, for as long as an election or a start may take.</summary>
    /// <returns>The last result.</returns>
    public async Task<ObservedVoters?> AskUntilAsync(
        Func<ObservedVoters?, bool> accept,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var voters = await AskAsync(cancellationToken);
            if (accept(voters) || time.GetElapsedTime(started) >= RecoveryLimit)
                return voters;
            await Task.Delay(RetryPause, time, cancellationToken);
        }
    }

    /// <summary>Returns a recent result, so that a silent member does not hold up the cluster's status.</summary>
    public async Task<ObservedVoters?> RecentAsync(CancellationToken cancellationToken)
    {
        if (FindVoters() is not { } voters)
            return null;
        var round = CurrentRound(voters);
        var rest = StatusWait - time.GetElapsedTime(round.Started);
        if (!round.Survey.IsCompleted && rest > TimeSpan.Zero)
            await Task.WhenAny(round.Survey, Task.Delay(rest, time, cancellationToken));
        return round.Survey.IsCompleted ? await round.Survey : round.Previous;
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
            client.Dispose();
    }

    private List<IntendedVoter>? FindVoters() =>
        local is { EtcdOptions: not null, Feed: { Trouble: null, Current: { } state } }
            ? IntendedVoter.AllOf(state.View)
            : null;

    // Only a healthy result is reused, so that the end of a problem shows at once.
    private Round CurrentRound(List<IntendedVoter> voters)
    {
        lock (_gate)
        {
            ObservedVoters? previous = null;
            if (_round is { } last && last.Voters.SequenceEqual(voters))
            {
                if (!last.Survey.IsCompleted)
                    return last;
                previous = last.Survey.IsCompletedSuccessfully ? last.Survey.Result : null;
                var isHealthy = previous is { Problems.IsEmpty: true } && previous.Count == voters.Count;
                if (isHealthy && time.GetElapsedTime(last.Started) < HealthyLifetime)
                    return last;
            }

            return _round = new(voters, time.GetTimestamp(), SurveyAsync(voters, CancellationToken.None), previous);
        }
    }

    private async Task<ObservedVoters?> SurveyAsync(List<IntendedVoter> voters, CancellationToken cancellationToken)
    {
        var view = local.Feed.Current!.View;
        var answers = await Task.WhenAll(
            voters.Select(async voter => (Voter: voter, Status: await StatusOfAsync(voter, cancellationToken)))
        );

        // The leader has the newest list, and a learner refuses the question.
        var sources = answers
            .Where(answer => answer.Status is { LeaderId: not 0 })
            .OrderByDescending(answer => answer.Status!.LeaderId == answer.Status.MemberId);
        foreach (var (voter, status) in sources)
        {
            try
            {
                var members = await ClientOf(voter).MembersAsync(cancellationToken);
                return VoterRules.Judge(answers, members) with
                {
                    Members = VoterRules.Identify(members, view, status!.LeaderId),
                };
            }
            catch (HoldfastException)
            {
                // The next member may answer.
            }
        }

        return null;
    }

    private async Task<EtcdStatus?> StatusOfAsync(IntendedVoter voter, CancellationToken cancellationToken)
    {
        if (voter.Incarnation is null)
            return null;
        var started = time.GetTimestamp();
        for (var attempt = 0; attempt < 2 && time.GetElapsedTime(started) < AnswerLimit / 2; attempt++)
        {
            try
            {
                return await ClientOf(voter).StatusAsync(UrlOf(voter), cancellationToken);
            }
            catch (HoldfastException)
            {
                // A connection from before the member's restart fails at once, and says nothing about the member.
            }
        }

        return null;
    }

    private static Uri UrlOf(IntendedVoter voter) => new(EtcdAddress.ClientUrl(voter.Address));

    private EtcdCluster ClientOf(IntendedVoter voter) =>
        _clients.GetOrAdd(voter.Address, _ =>
            new(local.EtcdOptions! with { Endpoints = [UrlOf(voter)], ConnectTimeout = AnswerLimit })
            {
                Timeout = AnswerLimit,
            }
        );

    private sealed record Round(
        List<IntendedVoter> Voters,
        long Started,
        Task<ObservedVoters?> Survey,
        ObservedVoters? Previous
    );
}
