using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>The cluster's side of a renewal with a join token. Only the certificate in the record changes.</summary>
internal sealed class RenewalAdmission(
    LocalNode local,
    ClusterOperations operations,
    Admission admission,
    ClusterKeyKeeper clusterKeys,
    EventJournal journal,
    TimeProvider time
)
{
    /// <exception cref="HoldfastException">What <see cref="RenewalRules"/> refuses.</exception>
    public async Task<PeerRenewalResponse> RenewAsync(PeerRenewalRequest request, CancellationToken stop)
    {
        var (node, keys, json) = (new NodeName(request.Node), admission.RequireKeys(), RegistryJson.Default);
        var (registry, tokenKey) = (local.RetryingRegistry, RegistryKeys.Tokens + request.TokenId);
        var key = ClusterAuthority.KeyOf(request.CertificateRequest);
        using var expired = Read(request.CertificatePem);
        await local.Feed.RefreshAsync(stop);
        var view = operations.Situation().View;
        var known = view.Nodes.GetValueOrDefault(node).Value;
        var token = await registry.FindAsync(tokenKey, json.TokenRecord, stop);
        var retired = view.Authority?.Value.Replaced ?? [];
        var used = RenewalRules.UseToken(
            node,
            token?.Value,
            request.TokenSecret,
            key,
            known,
            retired,
            time.GetUtcNow()
        );
        var address = RenewalRules.RequireRegistered(node, known, expired, key).Address;
        if (
            await registry.PutAsync(tokenKey, used, json.TokenRecord, token!.Value.Revision, stop)
            is not CommitOutcome.Committed
        )
            throw new StoreUnavailableException("The use of the join token could not be confirmed.");

        var secret = await registry.FindAsync(RegistryKeys.AuthorityKey, json.SealedSecret, stop)
            ?? throw new StoreUnavailableException("The certificate authority's key is missing from the store.");
        var authority = keys.OpenAuthority((await clusterKeys.CurrentAsync(stop)).Key, secret.Value);
        using var certificate = authority.Sign(request.CertificateRequest, node, address, time.GetUtcNow());

        // The old certificate stays listed, so that the node can ask again if this answer is lost.
        // The node revokes it later, as after any renewal.
        await admission.ReplaceCertificateAsync(
            node,
            record =>
                RenewalRules.RequireRegistered(node, record, expired, key) with
                {
                    CertificateFingerprint = ClusterAuthority.FingerprintOf(certificate),
                    CertificateSerial = certificate.SerialNumber,
                    FormerFingerprint = ClusterAuthority.FingerprintOf(expired),
                    FormerSerial = expired.SerialNumber,
                },
            record => record.Serials().FirstOrDefault(serial => serial != expired.SerialNumber) ?? "",
            stop
        );
        journal.Add("certificate.renewed", $"The expired certificate of node {node} was renewed with a join token.");
        var voters = view
            .Nodes.Values.Select(other => other.Value)
            .Where(other => other is { Voter: true, Intent: not NodeIntent.Evicted });
        return new(
            keys.Authorities().ExportCertificatePems() + "\n",
            certificate.ExportCertificatePem(),
            (await registry.FindAsync(RegistryKeys.Revoked, json.RevocationRecord, stop))?.Value.List,
            [.. voters.Select(voter => voter.Address)]
        );
    }

    private static X509Certificate2 Read(string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem);
        }
        catch (CryptographicException error)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "certificate.unreadable",
                "The certificate to renew cannot be read.",
                "Evict the node, move the contents of its state directory aside and join it again.",
                error
            );
        }
    }
}
