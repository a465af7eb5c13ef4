using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Recovery;

/// <summary>Brings back a node whose certificate or CA has expired, with its key and its data (ADR 177).</summary>
internal sealed class CertificateRecoveryFeature(
    NodeContext node,
    EtcdFeature etcd,
    OperationsFeature operations,
    MembershipFeature membership
) : IAgentFeature
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(5);

    public void AddLoops(NodeLoops loops)
    {
        if (node.Local.Identity.Store == StoreKind.Etcd)
            loops.Add("voter certificate check", WatchVotersAsync);
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.MapProgress(AgentApi.RenewExpiredCertificate, (http, request, report) =>
            RenewAsync(request, report, http.RequestAborted)
        );
        var admission = new RenewalAdmission(
            node.Local,
            operations.Cluster,
            membership.Admission,
            membership.ClusterKeys,
            node.Journal,
            node.Time
        );
        routes.MapPeer(
            "POST /v1/peer/join/renew",
            () => RenewalJson.Default.PeerRenewalResponse,
            async http =>
                await admission.RenewAsync(
                    await BodyAsync(http, RenewalJson.Default.PeerRenewalRequest),
                    http.RequestAborted
                )
        );
    }

    private async Task<string> RenewAsync(
        RenewExpiredRequest request,
        Func<string, Task> report,
        CancellationToken stop
    )
    {
        if (request.Node != node.Name.Value)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "certificate.other-node",
                $"This is node {node.Name}, but an expired certificate is renewed on its own node.",
                $"Run the command as root on {request.Node}."
            );

        // Nothing else may start the etcd member while its certificates or its data are in use here.
        await etcd.Member.Turn.WaitAsync(stop);
        try
        {
            if (node.Local.Keys is not { } keys || CertificateExpiry.FindProblem(node.Local) is null)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "certificate.not-expired",
                    $"Node {node.Name} has no expired certificate.",
                    $"To renew a valid one, run 'holdfast node renew-certificate {node.Name}' without options."
                );
            return request.Token is { } token
                ? await RenewWithTokenAsync(keys, JoinToken.Parse(token), report, stop)
                : await CreateOfflineRenewal(keys).RenewAsync(report, stop);
        }
        finally
        {
            etcd.Member.Turn.Release();
        }
    }

    /// <summary>Voters with expired certificates look like lost ones, but must not be recovered from.</summary>
    private async Task WatchVotersAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await node.Time.PauseAsync(LookPeriod, stop);
            var identity = node.Local.Identity;
            string[] others = node.Feed.Trouble is null ? [] : [.. identity.Voters.Except([identity.Address])];
            var ends = await Task.WhenAll(
                others.Select(address => PeerExpiry.FindAsync(address, identity.ApiPort, stop))
            );
            var expired = string.Join(", ", others.Where((_, index) => ends[index] is not null));
            node.Condition.ExpiredVoters =
                expired.Length == 0
                    ? null
                    : $"The store is unreachable, and the certificates of other voters have expired ({expired}). "
                        + "Run 'holdfast node renew-certificate NODE --offline' as root on each of them.";
        }
    }

    private OfflineRenewal CreateOfflineRenewal(NodeKeys keys) =>
        new(
            node.Local,
            keys,
            node.Condition,
            etcd.Member.Supervisor,
            node.Options,
            node.Leash,
            node.Journal,
            node.Time
        );

    private async Task<string> RenewWithTokenAsync(
        NodeKeys keys,
        JoinToken token,
        Func<string, Task> report,
        CancellationToken stop
    )
    {
        using var http = await PeerClient.ForJoiningAsync(token, stop);
        await report($"reached the cluster at {token.Address}");
        var expired = await File.ReadAllTextAsync(keys.CertificateFile, stop);
        var given = await PeerClient.SendAsync(
            http,
            new Uri($"https://{token.Address}/v1/peer/join/renew"),
            new PeerRenewalRequest(token.Id, token.Secret, node.Name.Value, keys.Request(node.Name), expired),
            RenewalJson.Default.PeerRenewalRequest,
            RenewalJson.Default.PeerRenewalResponse,
            stop
        );

        // The voters may have been replaced meanwhile. The store corrects the list once it is reached.
        node.Local.Keep(known => known with { Voters = [.. known.Voters.Union(given.Voters)] });
        node.Local.UseVoters(node.Local.Identity.Voters);
        if (given.RevocationPem is { } revocations)
            keys.InstallRevocations(revocations);
        keys.InstallCertificate(given.CertificatePem);
        keys.WriteAuthorities(given.AuthorityPem);
        if (etcd.Member.Supervisor is { } member && await member.IsRunningAsync(CancellationToken.None))
            await member.EnsureRunningAsync(CancellationToken.None, trustAnew: true);
        using var certificate = keys.LoadCertificate();
        var result =
            $"The certificate of node {node.Name} was renewed; it is valid until "
            + $"{certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}. The node now returns to the cluster.";
        node.Journal.Add("certificate.renewed", result);
        return result;
    }
}
