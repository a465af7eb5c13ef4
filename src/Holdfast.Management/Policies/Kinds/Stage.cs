namespace Holdfast.Management.Policies.Kinds;

/// <summary>A stage of protection. Every form of item supports it, or says why it does not.</summary>
public enum Stage
{
    Backup,
    Copy,
    Retention,
    TestRestore,
    Heal,
    Restore,
    RecoveryInPlace,
    Rebuild,
    BackupAfterRebuild,
}
