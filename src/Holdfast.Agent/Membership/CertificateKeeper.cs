using System.Security.Cryptography;
using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Store;

namespace Holdfast.Agent.Membership;

/// <summary>
/// Replaces this node's certificate while everything goes on: by itself when a third of its life is left, or when somebody asks. The key stays, so
/// that the certificate is one file that is replaced as one; etcd, and every connection that is made from then on, take the new one. Until
/// <see cref="Overlap"/> later the node may present either; then the old one is revoked.
/// </summary>
internal sealed class CertificateKeeper(LocalNode local, LeaseKeeper keeper, Admission admission, EventJournal journal, TimeProvider time)
{
    /// <summary>How long the old certificate stays good: longer than any connection between nodes is kept.</summary>
    public static readonly TimeSpan Overlap = TimeSpan.FromMinutes(5);

    private const double RenewAtRest = 1.0 / 3;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan UrgentPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HearingTime = TimeSpan.FromSeconds(1);
    private readonly SemaphoreSlim _one = new(1, 1);

    /// <summary>Gets why it was not renewed when that was last tried; null when it was, or was not due.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Looks after the certificate until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (former, since) = ((string?)null, 0L);
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(IsUrgent() ? UrgentPeriod : LookPeriod, cancellationToken);
            if (local.Keys is null || !keeper.Holds || local.Feed.Current is not { } state || !state.View.Nodes.TryGetValue(local.Name, out var record)) continue;
            try
            {
                if (IsProvisional(record.Value))
                {
                    await RenewAsync(cancellationToken);
                    continue;
                }

                if (record.Value.FormerFingerprint != former) (former, since) = (record.Value.FormerFingerprint, time.GetTimestamp());
                if (former is not null && time.GetElapsedTime(since) >= Overlap) await FinishAsync(former, cancellationToken);
                if (former is null && RestOfLife() < RenewAtRest) await RenewAsync(cancellationToken);
            }
            catch (Exception exception) when (exception is HoldfastException or CryptographicException or IOException)
            {
                if (Trouble == exception.Message) continue;
                Trouble = exception.Message;
                journal.Add("certificate.not-renewed", $"The certificate of node {local.Name} could not be renewed: {exception.Message} Retrying.");
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Replaces the certificate now.</summary>
    public async Task<string> RenewAsync(CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            var keys = local.Keys ?? throw new HoldfastException(ErrorKind.Conflict, "cluster.single-node", "A single-node cluster with an embedded store has no certificates.", "No action is needed.");
            using var old = keys.LoadCertificate();
            using var certificate = await admission.SignAsync(keys.Request(local.Name), cancellationToken);
            // One that was still being replaced is not waited for.
            await admission.ReplaceCertificateAsync(local.Name, record => RequireMember(record) with
            {
                CertificateFingerprint = certificate.GetCertHashString(HashAlgorithmName.SHA256), CertificateSerial = certificate.SerialNumber,
                FormerFingerprint = old.GetCertHashString(HashAlgorithmName.SHA256), FormerSerial = old.SerialNumber,
            }, before => before.FormerSerial is { } older && older != old.SerialNumber ? older : "", cancellationToken);
            await time.PauseAsync(HearingTime, cancellationToken); // The others hear of it before they are shown it.
            keys.InstallCertificate(certificate.ExportCertificatePem());
            Trouble = null;
            journal.Add("certificate.renewed", $"The certificate of node {local.Name} was renewed and is valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}.");
            return $"The certificate of node {local.Name} was renewed; it is valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}.";
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>A new serial number would let an evicted node back into etcd.</summary>
    private static NodeRecord RequireMember(NodeRecord record) =>
        record.Intent == NodeIntent.Evicted ? throw RenewalRules.Revoked(record.Name) : record;

    /// <summary>Whether this node has, or may soon get, a certificate that the other agents do not accept.</summary>
    private bool IsUrgent() =>
        NodeCertificates.Of(local.Keys, null).Any(one =>
            one.Kind != "door" && one.Expires - time.GetUtcNow() <= ClusterAuthority.ProvisionalLifetime);

    /// <summary>Whether the certificate was signed offline in place of a registered one.</summary>
    private bool IsProvisional(NodeRecord record)
    {
        using var own = local.Keys!.LoadCertificate();
        return !record.IsCertificate(ClusterAuthority.FingerprintOf(own))
            && record.Serials().Contains(own.SerialNumber);
    }

    /// <summary>The part of the certificate's life that is left.</summary>
    private double RestOfLife()
    {
        using var certificate = local.Keys!.LoadCertificate();
        return (certificate.NotAfter.ToUniversalTime() - time.GetUtcNow()) / ClusterAuthority.NodeLifetime;
    }

    /// <summary>Revokes the certificate that was replaced, unless it is what the node still has: then the new one was lost on the way.</summary>
    private async Task FinishAsync(string former, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            using var own = local.Keys!.LoadCertificate();
            if (own.GetCertHashString(HashAlgorithmName.SHA256) == former)
                await admission.ReplaceCertificateAsync(local.Name, record => record with { CertificateFingerprint = former, CertificateSerial = own.SerialNumber, FormerFingerprint = null, FormerSerial = null }, before => before.CertificateSerial == own.SerialNumber ? "" : before.CertificateSerial, cancellationToken);
            else
                await admission.ReplaceCertificateAsync(local.Name, record => record.FormerFingerprint == former ? record with { FormerFingerprint = null, FormerSerial = null } : record, before => before.FormerFingerprint == former ? before.FormerSerial ?? "" : "", cancellationToken);
        }
        finally
        {
            _one.Release();
        }
    }
}
