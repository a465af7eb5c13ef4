using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery;

/// <summary>The warning that a volume's data leaves encrypted storage. Pure.</summary>
internal static class EncryptionLoss
{
    /// <param name="former">The volume's disk as a manifest records it.</param>
    /// <param name="target">The disk that is written; null for a file.</param>
    /// <param name="place">Where the data goes, such as <c>/dev/sdb</c>.</param>
    public static IEnumerable<string> Warnings(string volume, DiskFacts? former, DiskFacts? target, string place)
    {
        if (IsEncrypted(former) && !IsEncrypted(target))
            yield return $"Encryption is lost: {volume} was on an encrypted device, and its data is written unencrypted to {place}.";
    }

    // The manifests of earlier releases show it only in the WWID.
    private static bool IsEncrypted(DiskFacts? disk) =>
        disk is not null && (disk.IsEncrypted || DiskEncryption.IsCrypt(disk.Wwid));
}
