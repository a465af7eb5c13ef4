using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Membership;

/// <summary>
/// Makes this machine a node of an existing cluster. Until it is admitted nothing but its own key is left here when something goes
/// wrong, and with that key the same token can be used again. From then on it is a node: what is still to be done, its agent does
/// at every start. A member of etcd that may vote already is never taken back, because the cluster may need its vote.
/// </summary>
internal sealed class NodeJoining(AgentOptions options, ILeash leash, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StorePause = TimeSpan.FromMilliseconds(500);

    private string? _memberProblem;

    /// <summary>Joins; <paramref name="tell"/> is given each step that was done.</summary>
    /// <exception cref="HoldfastException">What is wrong with the request, or what the cluster answered.</exception>
    public async Task<NodeIdentity> JoinAsync(JoinRequest request, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var node = new NodeName(request.Node);
        var token = JoinToken.Parse(request.Token);
        LocalAddress.Require(request.Address);
        using var http = await PeerClient.ForJoiningAsync(token, cancellationToken);
        await tell($"reached the cluster at {token.Address}");
        var keys = new NodeKeys(LocalNode.TrustFolder(options));
        NodeIdentity identity;
        try
        {
            var asked = new PeerJoinRequest(token.Id, token.Secret, node.Value, request.Address, NodeIdentity.DefaultApiPort, request.Witness, keys.Request(node), RecordFormat.Newest, request.Client,
                await ClusterFounding.FindEtcdObstacleAsync(leash, request.Address, cancellationToken),
                request.Client ? null : await EtcdVersions.InstalledAsync(time, cancellationToken));
            var given = await AskAsync(http, token, asked, cancellationToken);
            await ClusterFounding.RemoveMemberAsync(options, leash); // Data of another cluster would be taken for this one's.
            keys.Install(given.AuthorityPem, given.CertificatePem, given.ClusterKey, given.RevocationPem);
            if (given.StoreAddress is { } database) keys.InstallStoreAddress(database);
            identity = new NodeIdentity
            {
                ClusterId = given.ClusterId, ClusterName = given.ClusterName, Node = node.Value, Address = request.Address, Store = given.StoreAddress is null ? StoreKind.Etcd : StoreKind.Postgres,
                Voter = given.Voter, Client = request.Client, Voters = given.Voters, Profile = given.Profile, EtcdInitialCluster = given.EtcdInitialCluster, EtcdInitialState = given.Voter ? "existing" : null,
                Generation = given.Generation,
            };
            identity.Save(options.StateDirectory);
        }
        catch
        {
            NodeIdentity.Delete(options.StateDirectory);
            keys.Uninstall();
            throw;
        }

        // Not cancelled with the command that asked: it is a node now, whoever still waits for it.
        await SayAsync($"joined cluster {identity.ClusterName} as {node}");
        if (identity.Voter) await StartMemberAsync(identity, keys, token, SayAsync);
        return identity;

        async Task SayAsync(string step)
        {
            try
            {
                await tell(step);
            }
            catch (Exception exception) when (exception is OperationCanceledException or IOException)
            {
            }
        }
    }

    /// <summary>Fails if the join could not confirm this node's vote, and the started agent cannot either.</summary>
    /// <exception cref="HoldfastException">Code <c>etcd.not-voting</c>.</exception>
    public async Task RequireVoteAsync(LocalNode local, CancellationToken cancellationToken)
    {
        if (_memberProblem is null) return;
        using var survey = new VoterSurvey(local, time);
        if (Votes(await survey.AskUntilAsync(Votes, cancellationToken))) return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "etcd.not-voting",
            $"Node {local.Name} joined the cluster, but its etcd member does not vote: {_memberProblem}.",
            $"Read {options.StateDirectory}/log/etcd.log, and check TCP ports 2379 and 2380 between the voters. "
                + "The agent keeps retrying, so do not join again.");

        bool Votes(ObservedVoters? voters) => voters?.Problems.ContainsKey(local.Name) == false;
    }

    /// <summary>
    /// Asks to be admitted; again while the cluster's store has no answer, as when its members elect a leader because another one has just
    /// joined. Who asks twice with one key is the same node, however far the first attempt came (<see cref="TokenUse"/>).
    /// </summary>
    private async Task<PeerJoinResponse> AskAsync(HttpClient http, JoinToken token, PeerJoinRequest request, CancellationToken cancellationToken)
    {
        var begun = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await PeerClient.SendAsync(http, new Uri($"https://{token.Address}/v1/peer/join"), request, PeerJson.Default.PeerJoinRequest, PeerJson.Default.PeerJoinResponse, cancellationToken);
            }
            catch (HoldfastException busy) when (busy.Code == StoreUnavailableException.StableCode && time.GetElapsedTime(begun) < StoreLimit)
            {
                await Task.Delay(StorePause, time, cancellationToken);
            }
        }
    }

    private async Task StartMemberAsync(NodeIdentity identity, NodeKeys keys, JoinToken token, Func<string, Task> tell)
    {
        try
        {
            var profile = TimingProfile.Find(identity.Profile);
            var supervisor = new EtcdSupervisor(identity, keys, options.StateDirectory, profile, leash, time, journal);
            await supervisor.EnsureRunningAsync(CancellationToken.None);
            using var http = PeerClient.ForNode(keys, TimeSpan.FromSeconds(5)); // From here on it speaks as a node.
            var promotion = PeerClient.SendAsync(
                http, new Uri($"https://{token.Address}/v1/peer/promote"), new PeerPromoteRequest(identity.Node),
                PeerJson.Default.PeerPromoteRequest, ApiJson.Default.Done, CancellationToken.None);
            while (await Task.WhenAny(promotion, Task.Delay(StorePause, time)) != promotion)
            {
                if (!await supervisor.IsRunningAsync(CancellationToken.None))
                    throw new StoreUnavailableException("etcd exited after its start");
            }

            await promotion;
            await using var store = new EtcdClusterStore(LocalNode.OptionsFor(identity, keys, identity.Voters));
            await ClusterFounding.WaitForStoreAsync(store, time, TimeSpan.FromSeconds(30), CancellationToken.None);
            await tell("started this node's etcd member as a voter");
        }
        catch (Exception exception) when (exception is HoldfastException or LeashRefusedException or OperationCanceledException)
        {
            _memberProblem = exception.Message.TrimEnd('.');
            await tell($"this node's etcd member is not yet confirmed as a voter ({_memberProblem}); retrying");
        }
    }
}
