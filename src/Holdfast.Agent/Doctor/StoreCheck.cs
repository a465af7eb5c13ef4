using Holdfast.Agent.Etcd;
using Holdfast.Agent.Local;
using Holdfast.Cluster;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Etcd;
using Holdfast.Store.Postgres;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether the store can lose a voter, what its member here complains of, and whether the way to a shared database is safe.</summary>
internal sealed class StoreCheck : ICheck
{
    private const string Name = "store";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var local = context.Node;
        if (local.Identity.Store == StoreKind.Embedded) return [context.Ok(Name, "The cluster store is a local file.")];
        if (CertificateExpiry.FindStoreProblem(local) is { } expiry)
            return [context.Problem(Name, $"The cluster store accepts no connection. {expiry.Message}", expiry.Hint!)];
        List<Finding> findings = [];
        if (local.Feed.Trouble is { } trouble) findings.Add(context.Problem(Name, $"The cluster store is unreachable: {trouble}", local.EtcdOptions is null ? "Check the database and the network connection to it." : "Bring a node or the witness back online: quorum needs a majority of voters."));
        else if (local.Feed.Current is { } state)
        {
            using var survey = new VoterSurvey(local, context.Time);
            var voters = await survey.AskAsync(cancellationToken);
            findings.Add(OfQuorum(context, state.View with { ObservedVoters = voters }));
            findings.AddRange(VoterRules.Describe(voters).Select(what => context.Warning(Name, what, VoterRules.Hint)));
        }

        if (local is { Identity.Store: StoreKind.Postgres, Keys: { } keys } && PostgresAddress.Parse(keys.LoadStoreAddress()).Exposure is { } exposure)
            findings.Add(context.Warning(Name, exposure, $"Add sslmode=verify-full to the URL in {context.StateDirectory}/trust/store.url and run 'systemctl restart holdfast', one node at a time. Then change the database password."));
        if (!local.Identity.Voter || local.OwnMemberOptions is not { } options) return findings;
        // The usual limit is short, so that a renewal can try another member. Here it would fail a busy one.
        using var etcd = new EtcdCluster(options with { ConnectTimeout = TimeSpan.FromSeconds(3) });
        try
        {
            var status = await etcd.StatusAsync(options.Endpoints[0], cancellationToken);
            findings.Add(status.IsFull ? context.Problem(Name, $"The cluster store is full and rejects writes, so no node can renew its lease. The local etcd member uses {status.DatabaseBytes >> 20} MiB; the quota is {EtcdUpkeep.QuotaBytes >> 20} MiB.", "Wait a minute for automatic compaction. If it stays full, another application is storing data in this etcd; delete that data with etcdctl.")
                : status.Errors.IsEmpty ? context.Ok(Name, $"The local etcd member ({status.Version}) uses {status.DatabaseBytesInUse >> 10} KiB.")
                : context.Problem(Name, $"The local etcd member reports errors: {string.Join(", ", status.Errors)}.", $"See {context.StateDirectory}/log/etcd.log."));
        }
        catch (HoldfastException exception)
        {
            findings.Add(context.Problem(Name, $"The local etcd member is not responding: {exception.Message}", $"See {context.StateDirectory}/log/etcd.log. The agent restarts etcd if it exits."));
        }

        return findings;
    }

    private static Finding OfQuorum(CheckContext context, ClusterView view)
    {
        var (quorum, advice) = (StoreQuorum.Of(view), VoterAdvice.NextStep(view, context.Time.GetUtcNow()));
        return quorum switch
        {
            { Holds: false } when new VoterRoster(view).Leftovers.FirstOrDefault(one => !one.IsLearner) is { } left =>
                context.Problem(
                    Name, $"Quorum depends on the etcd member of node {left.Node}, which should not vote.", advice),
            { Holds: false } => context.Problem(Name, quorum.ToString(), advice),
            { Voters: 1 } => context.Warning(Name, "The cluster has one voter and stops if it fails.", advice),
            { IsBarely: true } => context.Warning(Name, quorum.ToString(), advice),
            _ => context.Ok(Name, quorum.ToString()),
        };
    }
}
