namespace Holdfast.Store.Registry;

/// <summary>The public half of the recovery key, and the keys before it: key <c>settings/recovery-key</c>.</summary>
/// <param name="Since">When the key was set or removed.</param>
/// <param name="Former">Newest first. Snapshots of their time still need them.</param>
/// <param name="PublicKey">As PEM; null after the key was removed.</param>
public sealed record RecoveryKeyRecord(
    int Version,
    DateTimeOffset Since,
    RetiredRecoveryKey[] Former,
    string? PublicKey = null
)
{
    public const int CurrentVersion = 1;
}

public sealed record RetiredRecoveryKey(string Fingerprint, DateTimeOffset Since, DateTimeOffset Until);
