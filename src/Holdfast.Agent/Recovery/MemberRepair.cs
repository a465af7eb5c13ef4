using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Detects that etcd cannot start with this node's data, and gives up the node's vote if the others have a majority.
/// The node is then a spare like any other, and gets a new copy when it is chosen.
/// </summary>
internal sealed class MemberRepair(
    LocalNode local,
    NodeCondition condition,
    AgentOptions options,
    ILeash leash,
    EventJournal journal,
    TimeProvider time,
    LocalMember member,
    VoterChanges changes
)
{
    private const int SuspectFailures = 3;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TrialLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TrialPause = TimeSpan.FromSeconds(30);

    private string? _reported;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var etcd = member.Launcher!;
        var data = new MemberDirectory(etcd.DataDirectory);
        int? failuresAtTrial = null;
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            if (etcd.Failures < SuspectFailures || !data.HasData || IsReleased() || condition.LeftBehind is not null)
            {
                if (_reported is not null && condition.CopyProblem == _reported)
                    condition.CopyProblem = null;
                (failuresAtTrial, _reported) = (null, null);
            }
            else if (failuresAtTrial is null)
            {
                if (await StartsEmptyAsync(etcd, cancellationToken))
                    failuresAtTrial = etcd.Failures;
                else
                    await Task.Delay(TrialPause, time, cancellationToken);
            }
            else if (etcd.Failures > failuresAtTrial) // The cause has not gone away in the meantime.
            {
                Report(etcd, await TryResignAsync(data, cancellationToken));
            }
        }
    }

    private bool IsReleased() => local.Feed.Current?.View.Nodes.GetValueOrDefault(local.Name).Value is { Voter: false };

    /// <summary>Rules out the program, the ports, the keys and the disk, without reading etcd's log or files.</summary>
    private async Task<bool> StartsEmptyAsync(EtcdSupervisor etcd, CancellationToken cancellationToken)
    {
        var identity = FreshEtcd.IdentityOf(local.Identity, generation: 0);
        var trial = new EtcdSupervisor(
            identity,
            local.Keys!,
            options.StateDirectory,
            etcd.Profile,
            leash,
            time,
            journal
        );
        var directory = Path.Combine(etcd.DataDirectory, "trial");
        await member.Turn.WaitAsync(cancellationToken);
        try
        {
            // A member that has just been restarted gets the time to fail again. Nothing restarts it meanwhile.
            await Task.Delay(Period, time, cancellationToken);
            return !await etcd.IsRunningAsync(cancellationToken)
                && EtcdPrerequisites.Find(identity.Address) is null
                && await StartsAsync();
        }
        finally
        {
            member.Turn.Release();
        }

        async Task<bool> StartsAsync()
        {
            try
            {
                await trial.StartAsideAsync(directory, alone: false, cancellationToken);
                await using var store = new EtcdClusterStore(trial.AsideOptions);
                await ClusterFounding.WaitForStoreAsync(store, time, TrialLimit, cancellationToken);
                return true;
            }
            catch (HoldfastException)
            {
                return false;
            }
            finally
            {
                await trial.StopAsideAsync();
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    /// <returns>What happens next, or what the administrator must do.</returns>
    private async Task<string> TryResignAsync(MemberDirectory data, CancellationToken cancellationToken)
    {
        const string NoMajority =
            "It is repaired automatically once a majority of the voters works without it. If that cannot happen, run "
            + "'holdfast cluster recover' on a voter with an intact copy, "
            + "or 'holdfast cluster recover --from BACKUP' here.";
        try
        {
            if (local.Feed.Trouble is not null)
                return NoMajority;
            var view = await changes.ObserveAsync(cancellationToken);
            if (view.ObservedVoters is null || !StoreQuorum.Of(view, local.Name).Holds)
                return NoMajority;
            if (!new VoterRoster(view).IsManaged)
                return "Stop Holdfast on this node, move that directory away, and start Holdfast again.";
            data.MarkDamaged();
            await changes.TryAsync(
                view,
                new VoterStep.Release(local.Name, "its etcd data is damaged"),
                cancellationToken
            );
            return "The member is being replaced, and the old data is kept.";
        }
        catch (StoreUnavailableException)
        {
            return NoMajority;
        }
    }

    private void Report(EtcdSupervisor etcd, string next)
    {
        var problem =
            $"The etcd data of node {local.Name} is damaged: etcd cannot start with {etcd.DataDirectory}. {next}";
        if (problem != _reported)
            journal.Add("etcd.damaged", problem);
        condition.CopyProblem = _reported = problem;
    }
}
