namespace Holdfast.Management.Vaults;

/// <summary>How often a vault is probed.</summary>
internal static class VaultProbeTiming
{
    // Each probe starts a process, so a cluster with many vaults probes each one less often.
    private static readonly TimeSpan PerVault = TimeSpan.FromSeconds(2);

    public static TimeSpan IntervalOf(string location, int vaultCount)
    {
        var usual = location.Split(':')[0] switch
        {
            "sftp" or "rclone" => TimeSpan.FromMinutes(5), // Each probe is a new login.
            "rest" or "s3" => TimeSpan.FromMinutes(1),
            _ => TimeSpan.FromSeconds(20),
        };
        return usual > PerVault * vaultCount ? usual : PerVault * vaultCount;
    }
}
