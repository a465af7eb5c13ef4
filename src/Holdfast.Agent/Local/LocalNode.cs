using System.Collections.Immutable;
using Holdfast.Agent.Tracing;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Tracing;
using Holdfast.Store;
using Holdfast.Store.Embedded;
using Holdfast.Store.Etcd;
using Holdfast.Store.Postgres;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Local;

/// <summary>
/// This node's identity and keys, its connections to the store, and the feed. It is all that an agent has of its
/// node while it stands by: the features, which commit, renew, plan and run, are created when it takes control.
/// </summary>
internal sealed class LocalNode : IAsyncDisposable
{
    private static readonly Uri OwnEndpoint = new(EtcdAddress.ClientUrl("127.0.0.1"));
    private readonly CancellationTokenSource _ending = new();

    /// <summary>Opens the store of this identity and follows it until disposed.</summary>
    public LocalNode(NodeIdentity identity, AgentOptions options)
    {
        Identity = identity;
        Name = new NodeName(identity.Node);
        StateDirectory = options.StateDirectory;
        if (identity.Store == StoreKind.Etcd)
        {
            Keys = new NodeKeys(TrustFolder(options));
            EtcdOptions = OptionsFor(identity, Keys, identity.Voters);
            Store = new EtcdClusterStore(EtcdOptions);
            UseTiming(identity.Profile);
        }
        else if (identity.Store == StoreKind.Postgres)
        {
            Keys = new NodeKeys(TrustFolder(options));
            Store = new PostgresClusterStore(new PostgresOptions { Address = PostgresAddress.Parse(Keys.LoadStoreAddress()) });
        }
        else
        {
            Store = SqliteClusterStore.Open(options.StateDirectory);
        }

        ConsoleCertificates = new(TrustFolder(options), Keys);
        Registry = new ClusterRegistry(Traces.IsOn ? new TracedStore(Store) : Store);
        RetryingRegistry = new ClusterRegistry(new RetryingStore(Registry.Store, TimeProvider.System));
        Feed = new ClusterFeed(Store, NodeClock.Instance, TimeProvider.System);
        Feed.StoreWentBack += Doubt;
        Following = Feed.RunAsync(_ending.Token);
    }

    public NodeIdentity Identity { get; private set; }

    public string StateDirectory { get; }

    /// <summary>Gets how this machine joins again, as a clause. Its old state may still be needed.</summary>
    public string RejoinAdvice =>
        $"stop Holdfast, move the contents of {StateDirectory} aside, start Holdfast and join this machine again";

    /// <summary>Gets this node's keys; null with the embedded store, which speaks to nobody.</summary>
    public NodeKeys? Keys { get; }

    public ConsoleCertificates ConsoleCertificates { get; }

    /// <summary>Gets how the present voters are reached; null without etcd.</summary>
    public EtcdOptions? EtcdOptions { get; private set; }

    /// <summary>Gets how this node's own member is reached, and no other; null without etcd.</summary>
    public EtcdOptions? OwnMemberOptions => EtcdOptions is { } all ? all with { Endpoints = [OwnEndpoint] } : null;

    public IClusterStore Store { get; }

    public ClusterFeed Feed { get; }

    public ClusterRegistry Registry { get; }

    /// <summary>Gets the registry for administrators' requests, which waits through a short stall of the store.</summary>
    public ClusterRegistry RetryingRegistry { get; }

    public NodeName Name { get; }

    /// <summary>Gets the timing of this node's member of etcd; between the steps of a change it may be another one than that of the leases.</summary>
    public TimingProfile StoreProfile => TimingProfile.Find(Identity.Profile);

    /// <summary>Gets the key that secrets are sealed with, as this node has it: the cluster's, or of a cluster of one machine its own.</summary>
    public byte[] SealingKey => Keys?.LoadClusterKey() ?? OwnKey.Of(StateDirectory);

    /// <summary>Gets the feed's loop; it ends only when this is disposed, or fails.</summary>
    public Task Following { get; }

    /// <summary>Gets which incarnation of this node was registered in a store that is not the present one, and why that is known (leases rule 17).</summary>
    public (long Incarnation, string Reason)? Doubted { get; private set; }

    /// <summary>Where the keys are.</summary>
    public static string TrustFolder(AgentOptions options) => Path.Combine(options.StateDirectory, "trust");

    /// <summary>How etcd is reached from a node: its own member first, then the other voters.</summary>
    public static EtcdOptions OptionsFor(NodeIdentity identity, NodeKeys keys, IEnumerable<string> voters) => new()
    {
        Endpoints = Endpoints(identity, voters),
        CurrentCertificate = () => keys.CurrentCertificate().TargetCertificate,
        CurrentAuthorities = keys.Authorities,
        ConnectTimeout = new[] { EtcdOptions.DefaultConnectTimeout, TimingProfile.Find(identity.Profile).CommitTime }.Max(),
    };

    /// <summary>Keeps a change of this node's identity, here and in its file.</summary>
    /// <exception cref="IOException">It could not be written, and is as before.</exception>
    public void Keep(Func<NodeIdentity, NodeIdentity> change)
    {
        lock (_ending)
        {
            var next = change(Identity);
            next.Save(StateDirectory); // First: what is not in the file is found to differ again.
            Identity = next;
            UseTiming(next.Profile);
        }
    }

    /// <summary>Reaches the store through these voters from now on.</summary>
    public void UseVoters(IEnumerable<string> voters)
    {
        lock (_ending)
        {
            if (Store is not EtcdClusterStore etcd) return;
            EtcdOptions = EtcdOptions! with { Endpoints = Endpoints(Identity, voters) };
            etcd.UseEndpoints(EtcdOptions.Endpoints);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        try
        {
            await Following;
        }
        finally
        {
            await Store.DisposeAsync();
            _ending.Dispose();
        }
    }

    // The own member is used only while it is among the voters: a learner looks healthy, but refuses every commit.
    private static ImmutableArray<Uri> Endpoints(NodeIdentity identity, IEnumerable<string> voters) =>
    [
        .. from address in voters
        let isOwn = identity.Voter && address == identity.Address
        orderby isOwn descending
        select isOwn ? OwnEndpoint : new Uri(EtcdAddress.ClientUrl(address)),
    ];

    /// <summary>The agent that controls sees it too, unless it dies before: then this is the only one that knows.</summary>
    private void Doubt(string reason)
    {
        if (Feed.Current is { } before && before.View.Leases.TryGetValue(Name, out var lease)) Doubted = (lease.Value.Incarnation, reason);
    }

    private void UseTiming(string profileName)
    {
        if (Store is not EtcdClusterStore etcd) return;
        var profile = TimingProfile.Find(profileName);
        (etcd.LeaderChange, etcd.CommitTime) = (profile.LeaderChange, profile.CommitTime);
    }
}
