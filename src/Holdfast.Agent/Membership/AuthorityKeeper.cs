using System.Security.Cryptography;
using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Trust;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>
/// This node's own part when the cluster's authority is replaced (<see cref="AuthorityChange"/>): it trusts whom the record names, shows a certificate of the one that signs, and says so in the store,
/// where it counts also while this node is away. Only its member of etcd it leaves to whoever sees to it that one restarts at a time.
/// </summary>
internal sealed class AuthorityKeeper(LocalNode local, LeaseKeeper keeper, CertificateKeeper certificates, MemberTrust memberTrust, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private string? _trouble;

    /// <summary>Follows the record until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(Period, cancellationToken);
            if (local.Keys is not { } keys || local.Feed.Current?.View is not { } view || !keeper.MayActOn(view) || cancellationToken.IsCancellationRequested) continue;
            try
            {
                await FollowAsync(view, keys, cancellationToken);
                _trouble = null;
            }
            catch (Exception exception) when (exception is HoldfastException or CryptographicException or IOException or UnauthorizedAccessException or LeashRefusedException)
            {
                if (_trouble != exception.Message) journal.Add("authority.not-followed", $"Node {local.Name} could not complete its step of the certificate authority replacement: {exception.Message} Retrying.");
                _trouble = exception.Message;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task FollowAsync(ClusterView view, NodeKeys keys, CancellationToken cancellationToken)
    {
        if (view.Authority is not { Value: var record } || !view.Nodes.TryGetValue(local.Name, out var own) || own.Value.Intent == NodeIntent.Evicted) return;
        if (AuthorityExtension.Apply(record, keys.Authorities(), time.GetUtcNow()) is { } extended)
        {
            // The first voter's extension wins. Installing the record as it is would lock this node out again.
            await local.Registry.PutAsync(
                RegistryKeys.Authority, extended, RegistryJson.Default.AuthorityRecord,
                view.Authority.Value.Revision, cancellationToken);
            return;
        }

        if (keys.InstallAuthorities(record)) journal.Add("authority.trusted", $"Node {local.Name} now trusts {(record.Trusted().Count() == 1 ? "only the new certificate authority" : "both certificate authorities")}.");
        if (SignerOf(keys) != record.Present.Fingerprint) await certificates.RenewAsync(cancellationToken);
        var said = view.Trusts.GetValueOrDefault(local.Name);
        var mine = new NodeTrust { Node = local.Name, Agent = keys.Trust(), Member = await memberTrust.TellAsync(said.Value?.Member, cancellationToken), SignedBy = SignerOf(keys) };
        if (said.Value != mine) await local.Registry.PutAsync(RegistryKeys.Trust(local.Name), mine, RegistryJson.Default.NodeTrust, said.Revision, cancellationToken); // When that is lost, it is said again.
    }

    private static string SignerOf(NodeKeys keys) => ClusterAuthority.FingerprintOf(keys.Authority());
}
