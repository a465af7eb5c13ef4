using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Store.Registry;

namespace Holdfast.Store.Backup;

/// <summary>What restoring does to one record.</summary>
public enum RestoreAction
{
    /// <summary>It is not there now.</summary>
    Create,

    /// <summary>It differs from the backup.</summary>
    Change,

    /// <summary>It is not in the backup.</summary>
    Delete,
}

/// <summary>One record that restoring changes.</summary>
/// <param name="Key">The record.</param>
/// <param name="Action">What becomes of it.</param>
/// <param name="Revision">The revision of the record that this was judged on; 0 when there is none.</param>
/// <param name="Value">What it will be; null removes it.</param>
public sealed record RestoreStep(string Key, RestoreAction Action, long Revision, ReadOnlyMemory<byte>? Value);

/// <summary>
/// How the configuration of a store becomes that of a backup. It is ordinary configuration work on a living store: leases, placements
/// and members stay what they are, so nobody's ownership rests on an old record (leases rule 17 is for a store that goes back).
/// </summary>
public static class RestorePlan
{
    /// <summary>What is put back. The rest of a backup is there to be read: who was a member, and what its authority had revoked.</summary>
    private static readonly string[] Restored = [RegistryKeys.Roles, RegistryKeys.Secrets, RegistryKeys.Jobs, RegistryKeys.Calendars, RegistryKeys.Vaults, RegistryKeys.Management, RegistryKeys.SettingsPrefix];

    /// <summary>What belongs to one founding of the cluster and never to another; and what only ever goes forward: whom it was taken from must not get it back.</summary>
    private static readonly string[] OfTheFounding = [RegistryKeys.Settings, RegistryKeys.Revoked, RegistryKeys.ClusterKey, RegistryKeys.Planner, RegistryKeys.Authority, RegistryKeys.AuthorityKey, RegistryKeys.NextAuthorityKey, RegistryKeys.ConsoleCertificate];

    /// <summary>Documents of the management service that speak of a moment: who is signed in, which alerts are open, what waits for a second person.</summary>
    private static readonly string[] OfTheMoment = [RegistryKeys.Management + "sessions", RegistryKeys.Management + "alert-state", RegistryKeys.Management + "approval-",
        RegistryKeys.Management + "history-files",
        RegistryKeys.Management + "history-nodes-down",
        RegistryKeys.FenceOptions]; // These belong to node records, which are not restored.

    /// <summary>Who may do what. It goes to another cluster, which has nobody yet; in its own, whom it was taken from must not get it back.</summary>
    private static readonly string[] OfPeople = [RegistryKeys.Access, RegistryKeys.RecoveryKey, RegistryKeys.Management + "people", RegistryKeys.Secrets + "management.sign-in-"];

    /// <summary>Whether restoring touches a record.</summary>
    /// <param name="intoAnother">Whether it goes into another cluster than the backup is of.</param>
    public static bool Covers(string key, bool intoAnother = false)
    {
        return Restored.Any(Begins) && !OfTheFounding.Contains(key) && !OfTheMoment.Any(Begins) && (intoAnother || !OfPeople.Any(Begins));

        bool Begins(string prefix) => key.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>Returns what has to change, in the order of keys; nothing when all is as in the backup.</summary>
    /// <param name="wanted">The records of the backup, with secrets sealed for the cluster that they go to.</param>
    /// <param name="present">What the store holds.</param>
    /// <param name="intoAnother">Whether it goes into another cluster than the backup is of: one that was just created, and keeps what the backup has not.</param>
    /// <exception cref="HoldfastException">Code <c>backup.damaged</c>: a record cannot be read.</exception>
    public static ImmutableArray<RestoreStep> Steps(ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> wanted, StoreView present, bool intoAnother = false)
    {
        foreach (var (key, value) in wanted.Where(record => Covers(record.Key, intoAnother))) RequireReadable(key, value);
        var steps = ImmutableArray.CreateBuilder<RestoreStep>();
        foreach (var (key, saved) in wanted.Where(record => Covers(record.Key, intoAnother)))
        {
            var value = WithMemberships(key, saved, present);
            if (!present.Records.TryGetValue(key, out var now)) steps.Add(new(key, RestoreAction.Create, 0, value));
            else if (key == RegistryKeys.RecoveryKey) continue; // The backup's key may be the one that was lost.
            else if (WithRestarts(value, now) is var next && !now.Value.Span.SequenceEqual(next.Span)) steps.Add(new(key, RestoreAction.Change, now.Revision, next));
        }

        foreach (var (key, now) in present.Records.Where(record => !intoAnother && Covers(record.Key) && !wanted.ContainsKey(record.Key)))
        {
            if (!key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal)) steps.Add(new(key, RestoreAction.Delete, now.Revision, null));
            else if (Deleted(now) is { } deleting) steps.Add(new(key, RestoreAction.Delete, now.Revision, deleting));
        }

        steps.Sort((one, other) => string.CompareOrdinal(one.Key, other.Key));
        return steps.ToImmutable();
    }

    /// <summary>Returns the transactions that carry out the steps, each small enough for every store and right by itself.</summary>
    public static IEnumerable<StoreTransaction> Transactions(IEnumerable<RestoreStep> steps, StoreView present)
    {
        return TransactionBatch.Pack(steps, Carry).Select(full => full.Transaction);

        StoreTransaction Carry(RestoreStep step)
        {
            var transaction = new StoreTransaction([new(step.Key, step.Revision)], [new(step.Key, step.Value)]);
            if (step.Action != RestoreAction.Create || !step.Key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal)) return transaction;
            var role = new RoleName(step.Key[RegistryKeys.Roles.Length..]);
            var placement = RegistryKeys.Placement(role);
            return present.Records.ContainsKey(placement) ? transaction // The tombstone of an earlier role of this name: its epochs go on.
                : new([.. transaction.Conditions, new(placement, 0)], [.. transaction.Writes, new(placement, RegistryJson.Encode(Placement.Unplaced(role), RegistryJson.Default.Placement))]);
        }
    }

    // An endpoint that has left its sync since the backup must join again with a first run.
    private static ReadOnlyMemory<byte> WithMemberships(string key, ReadOnlyMemory<byte> value, StoreView present)
    {
        if (!key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal)) return value;
        if (RegistryJson.Decode(value, RegistryJson.Default.RoleSpec) is not { Sync: not null } saved) return value;
        var settings = present.Records[RegistryKeys.Settings].Value;
        var format = RegistryJson.Decode(settings, RegistryJson.Default.ClusterSettings).Format;
        var stored = present.Records.TryGetValue(key, out var record) ? Read(record) : null;
        var next = SyncMemberships.Assign(stored, saved, format);
        return next == saved ? value : RegistryJson.Encode(next, RegistryJson.Default.RoleSpec);
    }

    // How often somebody had a resource restarted is no configuration: to go back in that would restart it once more.
    private static ReadOnlyMemory<byte> WithRestarts(ReadOnlyMemory<byte> value, StoreRecord now)
    {
        if (!now.Key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal)) return value;
        if (Read(now) is not { } present) return value; // To be put back is what it needs.
        if (present.WriteBack is not null) return now.Value; // Its disk may be half-written.
        var saved = RegistryJson.Decode(value, RegistryJson.Default.RoleSpec);
        var spec = saved with { Successions = present.Successions };
        var kept = spec with { Recoveries = present.Recoveries, Resources = [.. spec.Resources.Select(resource => resource with { RestartRequests = present.Resources.FirstOrDefault(other => other.Name == resource.Name)?.RestartRequests ?? resource.RestartRequests })] };
        return kept == saved ? value : RegistryJson.Encode(kept, RegistryJson.Default.RoleSpec);
    }

    // A role that runs is released before its record goes.
    private static ReadOnlyMemory<byte>? Deleted(StoreRecord now)
    {
        if (Read(now) is not { } spec) return null; // Somebody made it by hand; what it is about is not known.
        return spec.Deleting ? default(ReadOnlyMemory<byte>?) : RegistryJson.Encode(spec with { Desired = DesiredState.Offline, Deleting = true }, RegistryJson.Default.RoleSpec);
    }

    internal static RoleSpec? Read(StoreRecord role)
    {
        try
        {
            return RegistryJson.Decode(role.Value, RegistryJson.Default.RoleSpec);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>What cannot be read here, no node could read, and what depends on it would be left as it is.</summary>
    private static void RequireReadable(string key, ReadOnlyMemory<byte> value)
    {
        if (ViewBuilder.After(ClusterView.Empty, new StoreChange(1, [new(key, value)])).Unreadable.Values.FirstOrDefault() is { } record)
            throw new HoldfastException(ErrorKind.Invalid, "backup.damaged", $"The backup's record {key} cannot be read: {record.Problem} Nothing was changed.", "Restore it with the Holdfast version that wrote it, or use another copy.");
    }
}
