using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Doctor;

/// <summary>Looks at this node, and has the other nodes look at themselves and at their way here.</summary>
internal sealed class Examination(LocalNode local, LeaseKeeper keeper, PeerClient? peerClient, CertificateKeeper certificates, IReadOnlyList<ICheck> checks, RoleFindings roles, HistoryFindings history, string stateDirectory, TimeProvider time)
{
    private static readonly TimeSpan PeerLimit = TimeSpan.FromSeconds(20);

    /// <summary>Looks with every node's eyes.</summary>
    public async Task<DoctorReport> OfClusterAsync(CancellationToken cancellationToken)
    {
        var here = OfNodeAsync(cancellationToken);
        var there = Others().Select(other => AskAsync(other, cancellationToken)).ToList();
        List<Finding> findings = [.. (await Task.WhenAll([here, history.FindAsync(cancellationToken), VaultFindings.FindAsync(local, cancellationToken), .. there])).SelectMany(found => found), .. roles.Find()];
        return new DoctorReport(
            findings.All(finding => finding.Level != FindingLevel.Problem),
            [.. findings.OrderByDescending(finding => finding.Level).ThenBy(finding => finding.Node, StringComparer.Ordinal).ThenBy(finding => finding.Check, StringComparer.Ordinal)]);
    }

    /// <summary>Looks with this node's eyes. One check after the other: those that measure time would measure each other.</summary>
    public async Task<IReadOnlyList<Finding>> OfNodeAsync(CancellationToken cancellationToken)
    {
        var context = new CheckContext(local, keeper.Profile, Others(), await PulseAsync(cancellationToken), stateDirectory, time);
        List<Finding> findings = [];
        foreach (var check in checks)
        {
            try
            {
                findings.AddRange(await check.LookAsync(context, cancellationToken));
            }
            catch (Exception exception) when (exception is HoldfastException or LeashRefusedException or IOException)
            {
                findings.Add(context.Problem(check.GetType().Name.Replace("Check", "", StringComparison.Ordinal).ToLowerInvariant(), $"The check could not run: {exception.Message}", "See 'journalctl -u holdfast'."));
            }
        }

        return findings;
    }

    /// <summary>What this node says of itself.</summary>
    public async Task<Pulse> PulseAsync(CancellationToken cancellationToken)
    {
        string? etcd = null;
        if (local is { OwnMemberOptions: { } options, Identity.Voter: true })
        {
            using var member = new EtcdCluster(options) { Timeout = TimeSpan.FromMilliseconds(500) };
            try
            {
                etcd = (await member.StatusAsync(options.Endpoints[0], cancellationToken)).Version;
            }
            catch (HoldfastException)
            {
                // The store's own check says so.
            }
        }

        return new Pulse(time.GetUtcNow(), InstalledBuild.Own, etcd, MtuCheck.Of(local.Identity.Address), NodeCertificates.Of(local.Keys, certificates.Trouble));
    }

    private IReadOnlyList<NodeRecord> Others() =>
        local.Feed.Current is not { } state ? [] : [.. state.View.Nodes.Values.Select(node => node.Value).Where(node => node.Name != local.Name && node is { Intent: not NodeIntent.Evicted, Kind: not NodeKind.Client })]; // A client machine may be away, which is no finding.

    private async Task<IReadOnlyList<Finding>> AskAsync(NodeRecord other, CancellationToken cancellationToken) =>
        peerClient is { } peers && await peers.TryAskAsync(other, "v1/peer/doctor", ApiJson.Default.IReadOnlyListFinding, PeerLimit, cancellationToken) is { } findings ? findings
            : [new Finding(other.Name.Value, "network", FindingLevel.Problem, $"Could not run the health checks on {other.Name}.", $"Run 'holdfast doctor' on {other.Name}.")];
}
