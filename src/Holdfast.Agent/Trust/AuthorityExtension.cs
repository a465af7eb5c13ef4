using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster.Trust;

namespace Holdfast.Agent.Trust;

/// <summary>Carries the extension of an expired CA from a voter's files into the cluster's record.</summary>
internal static class AuthorityExtension
{
    /// <summary>Returns the record with the extended CA; null if its CA is valid, or none extends it.</summary>
    public static AuthorityRecord? Apply(AuthorityRecord record, X509Certificate2Collection trusted, DateTimeOffset now)
    {
        if (trusted.Any(one => ClusterAuthority.FingerprintOf(one) == record.Present.Fingerprint))
            return null;
        using var present = X509Certificate2.CreateFromPem(record.Present.Certificate);
        var extended = trusted.FirstOrDefault(one => ClusterAuthority.HaveSameKey(one, present) && one.NotAfter > now);
        return present.NotAfter > now || extended is null
            ? null
            : record with
            {
                Present = new(ClusterAuthority.FingerprintOf(extended), extended.ExportCertificatePem()),
            };
    }
}
