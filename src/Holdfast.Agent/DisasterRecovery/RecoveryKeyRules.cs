using Holdfast.Agent.Trust;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Keys;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.DisasterRecovery;

/// <summary>Decides how the recovery key's record changes. Pure.</summary>
internal static class RecoveryKeyRules
{
    private const int MaxFormerKeys = 100;

    public static RecoveryKeyStatus StatusOf(RecoveryKeyRecord? record)
    {
        var key = record?.PublicKey is { } pem ? RecoveryKey.ParsePublic(pem, "The stored recovery key") : null;
        return new(
            key?.Fingerprint,
            key?.PublicKeyPem,
            key is null ? null : record!.Since,
            [.. (record?.Former ?? []).Select(one => new FormerRecoveryKey(one.Fingerprint, one.Since, one.Until))]
        );
    }

    /// <summary>Returns the next record, which is the present one if it has that key already.</summary>
    /// <exception cref="HoldfastException">Codes <c>recovery-key.*</c>, <c>format.not-yet</c>.</exception>
    public static RecoveryKeyRecord Set(
        RecoveryKeyRecord? present,
        string fingerprint,
        SetRecoveryKeyRequest request,
        int format,
        DateTimeOffset now
    )
    {
        var key = RecoveryKey.ParsePublic(request.PublicKey, "publicKey");
        if (key.Fingerprint != fingerprint)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recovery-key.invalid",
                $"publicKey has the fingerprint {key.Fingerprint}, which is not the one in the path.",
                "Nothing was changed."
            );

        // A node of an earlier release would keep writing unsealed backups.
        RecordFormat.RequireKey("recovery key", RecoveryKeyApi.SinceFormat, format, "The request");
        if (!request.Saved)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recovery-key.unsaved",
                "saved: must be true. Without the private key, lost nodes cannot be recovered from new backups.",
                "Store the private key outside the cluster first."
            );
        var current = StatusOf(present).Fingerprint;
        if (current == fingerprint)
            return present!;
        if (current != request.Replaces)
            throw Changed(current, "To replace a key, add --replace, or send its fingerprint in 'replaces'.");
        return Next(present, key.PublicKeyPem, now);
    }

    /// <exception cref="HoldfastException">Code <c>recovery-key.changed</c>.</exception>
    public static RecoveryKeyRecord Remove(RecoveryKeyRecord? present, string fingerprint, DateTimeOffset now) =>
        StatusOf(present).Fingerprint is var current && current == fingerprint
            ? Next(present, null, now)
            : throw Changed(current, "See 'holdfast recover key show'.");

    /// <summary>Refuses the cluster key to a manifest backup that would not seal it to the current recovery key.</summary>
    /// <exception cref="HoldfastException">Code <c>manifest.key-changed</c>.</exception>
    public static void RequireSealing(string? current, string? used)
    {
        if (current != used)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "manifest.key-changed",
                current is null
                    ? "The recovery key was removed during the backup."
                    : $"The manifest would not be sealed to the cluster's recovery key {current}.",
                "Try again, with the version of Holdfast that the node runs."
            );
    }

    private static RecoveryKeyRecord Next(RecoveryKeyRecord? present, string? publicKey, DateTimeOffset now)
    {
        var former = present?.Former ?? [];
        if (StatusOf(present).Fingerprint is { } retired)
            former = [new(retired, present!.Since, now), .. former.Take(MaxFormerKeys - 1)];
        return new(RecoveryKeyRecord.CurrentVersion, now, former, publicKey);
    }

    private static HoldfastException Changed(string? current, string hint) =>
        new(
            ErrorKind.Conflict,
            "recovery-key.changed",
            $"The cluster has {(current is null ? "no recovery key" : $"the recovery key {current}")}. Nothing was changed.",
            hint
        );
}
