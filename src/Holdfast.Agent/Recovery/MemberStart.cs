using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Peers;
using Holdfast.Cluster;
using Holdfast.Cluster.Copies;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Etcd.Grpc;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Starts this voter's member of etcd, with a copy of the store that is not older than what it has acknowledged (ADR 35). An old one is
/// discarded, and the member joins again through the others; it never votes with it.
/// </summary>
internal sealed class MemberStart(LocalNode local, NodeCondition condition, LocalMember etcdMember, Admission admission, LeftBehind leftBehind, CopyMark mark, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan FirstLook = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RejoinLimit = TimeSpan.FromSeconds(15);

    /// <summary>How long the others may take to boot before their silence is worth a word: after a power cut all begin at once.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly long _since = time.GetTimestamp();
    private string? _told;

    /// <summary>Looks once, and starts the member when its copy is proven; one that is not is looked at again in the background.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        if (etcdMember.Supervisor is null || condition.LeftBehind is not null || await TryAsync(FirstLook, cancellationToken)) return;
        _ = GoOnAsync(cancellationToken);
    }

    private async Task GoOnAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(Pause, cancellationToken);
            if (cancellationToken.IsCancellationRequested || await TryAsync(Look, cancellationToken)) return;
        }
    }

    /// <summary>Returns whether there is nothing more to do.</summary>
    private async Task<bool> TryAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        await etcdMember.Turn.WaitAsync(cancellationToken);
        var etcd = etcdMember.Supervisor!;
        try
        {
            // One that runs was asked about before, and keeps what it acknowledged in its memory too.
            if (!await etcd.IsRunningAsync(cancellationToken))
            {
                var answers = await leftBehind.LookAsync(limit, cancellationToken);
                if (condition.LeftBehind is not null) return true;
                if (condition.LockedOut is { } without)
                {
                    Tell("node.locked-out", without); // With others that were, it would make a quorum of the store as it was then.
                    return false;
                }

                if (condition.Expired is { } expired)
                {
                    Tell("node.certificate-expired", expired); // The others' silence says nothing about them.
                    return false;
                }

                List<MarkSighting> sightings = [.. answers.Select(answer => new MarkSighting(answer.Standing.CopyMark, answer.Standing.Quorate))];
                var isEmpty = !Directory.Exists(Path.Combine(etcd.DataDirectory, "member"));
                switch (CopyFreshness.Judge(mark.Own, local.Identity.Voters.Length, sightings, mark.OfThisBoot, isEmpty))
                {
                    case CopyVerdict.Unproven when condition.ExpiredVoters is { } voters:
                        Tell("node.copy-unproven", voters);
                        return false;
                    case CopyVerdict.Unproven:
                        condition.CopyProblem = $"Node {local.Name} does not vote yet: no reachable node can confirm that its copy of the cluster store is current. Bring another voter back online. If they are permanently lost: holdfast cluster recover";
                        if (time.GetElapsedTime(_since) > Patience) Tell("node.copy-unproven", condition.CopyProblem);
                        return false;
                    case CopyVerdict.Old when !await TryRejoinAsync([.. answers.OrderByDescending(answer => answer.Standing.Quorate).Select(answer => answer.Address)], Math.Max(mark.OfThisBoot ?? 0, sightings.Select(seen => seen.Mark).DefaultIfEmpty().Max()), cancellationToken):
                        return false;
                }
            }

            await etcd.EnsureRunningAsync(cancellationToken);
            // Before the first lease: the first mark is a leap, and who had seen only a lease without one could not say that it followed this voter to its end.
            if (mark.Own == 0) mark.Raise(new Dictionary<string, long>(), time.GetUtcNow());
            condition.CopyProblem = null;
            return true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever it is: nobody else would start the member.
            Tell("node.member-not-started", $"The etcd member of node {local.Name} could not be started: {exception.Message.TrimEnd('.')}. Retrying.");
            return false;
        }
        finally
        {
            etcdMember.Turn.Release();
        }
    }

    /// <summary>
    /// Has the old member taken out and a new one announced, which learns everything before it votes; only then is the copy discarded. What breaks
    /// off in between is done again: the mark stays the old one, or goes with the copy, until the new membership is on the disk.
    /// </summary>
    private async Task<bool> TryRejoinAsync(IReadOnlyList<string> others, long seen, CancellationToken cancellationToken)
    {
        Tell("node.copy-old", $"The copy of the cluster store on node {local.Name} is stale: it is at mark {mark.Own}, but had reached {seen}. Its etcd member will rejoin before it votes.");
        using var http = PeerClient.ForNode(local.Keys!, Look);
        foreach (var address in others)
        {
            try
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                limit.CancelAfter(RejoinLimit);
                var uri = new UriBuilder("https", address, local.Identity.ApiPort, "v1/peer/rejoin").Uri;
                var given = await PeerClient.SendAsync(http, uri, new PeerPromoteRequest(local.Name.Value), PeerJson.Default.PeerPromoteRequest, PeerJson.Default.PeerRejoinResponse, limit.Token);
                Discard(etcdMember.Supervisor!.DataDirectory);
                JoinAgain(given);
                mark.Write(seen + 1, new Dictionary<string, long>());
                journal.Add("node.copy-discarded", $"The stale copy of the cluster store on node {local.Name} was discarded; its etcd member is rejoining through {address}.");
                return true;
            }
            catch (Exception exception) when (exception is HoldfastException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                condition.CopyProblem = $"Node {local.Name} does not vote: its copy of the cluster store is stale, and rejoining through {address} failed: {exception.Message}";
            }
        }

        return false;
    }

    /// <summary>Has this node's member of etcd begin anew as the others announced it, and vote once it has caught up.</summary>
    private void JoinAgain(PeerRejoinResponse given)
    {
        local.Keep(known => known with { EtcdInitialCluster = given.EtcdInitialCluster, EtcdInitialState = "existing", Voters = given.Voters });
        etcdMember.Supervisor!.Become(local.Identity);
        _ = admission.VoteAsync(CancellationToken.None);
    }

    /// <summary>Empties the folder; itself it may be a mount.</summary>
    private static void Discard(string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var inner in Directory.EnumerateDirectories(folder)) Directory.Delete(inner, recursive: true);
        foreach (var file in Directory.EnumerateFiles(folder)) File.Delete(file);
    }

    private void Tell(string kind, string what)
    {
        condition.CopyProblem = what;
        if (_told == what) return;
        _told = what;
        journal.Add(kind, what);
    }
}
