using Holdfast.Agent.Jobs;
using Holdfast.Cluster;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Looks;

/// <summary>Changes snapshots through helpers.</summary>
internal static class SnapshotActs
{
    /// <summary>Does it here.</summary>
    /// <returns>JSON.</returns>
    /// <exception cref="HoldfastException">The helper's error, or codes <c>snapshot-act.invalid</c>, <c>look.timeout</c>.</exception>
    public static Task<byte[]> HereAsync(
        string snapshot, SnapshotActRequest request, LocalHelpers helpers, Func<ClusterView> view, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        // A name such as latest is another snapshot's as soon as there is a newer one.
        if (snapshot.Length == 0 || !snapshot.All(char.IsAsciiHexDigit)) throw Invalid("snapshot: is not a valid ID.");
        if (string.IsNullOrEmpty(request.Vault)) throw Invalid("vault: is missing.");
        if (string.IsNullOrEmpty(request.PasswordFile)) throw Invalid("passwordFile: is missing.");
        if (request.Delay < TimeSpan.Zero) throw Invalid("delay: cannot be negative.");
        var change = new SnapshotChangeRequest(new(request.Vault, request.PasswordFile), snapshot, request.Add ?? [], request.Remove ?? [], request.Delay ?? TimeSpan.Zero);
        string[] secrets = [request.Vault, request.PasswordFile];
        return request.Act switch
        {
            SnapshotAct.Tag => helpers.CallAsync(VaultChangeHelpers.TagSnapshot, change, secrets, null, cancellationToken),
            SnapshotAct.Forget => helpers.CallAsync(VaultChangeHelpers.ForgetSnapshot, change, secrets, null, cancellationToken),
            SnapshotAct.BringBack => helpers.CallAsync(VaultChangeHelpers.UndeleteSnapshot, change, secrets, null, cancellationToken),
            SnapshotAct.AcceptChange =>
                helpers.CallAsync(RetentionHelpers.AcceptChange, change, secrets, null, cancellationToken),
            SnapshotAct.Expire =>
                helpers.CallAsync(RetentionHelpers.Expire, Expiry(), secrets, null, cancellationToken),
            _ => throw Invalid("act: is not a supported action."),
        };

        ExpiryRequest Expiry() => new(
            change.Vault, RetentionScope.ContextOf(view(), request.Vault, job: null, now), snapshot,
            request.Until ?? throw Invalid("until: is missing."), change.Delay);
    }

    private static HoldfastException Invalid(string reason) => new(ErrorKind.Invalid, "snapshot-act.invalid", reason, "Nothing was changed.");
}
