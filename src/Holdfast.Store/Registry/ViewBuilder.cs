using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Store.Registry;

/// <summary>Turns records of the store into a <see cref="ClusterView"/>, whole or change by change.</summary>
/// <remarks>
/// One that cannot be read is named in <see cref="ClusterView.Unreadable"/> and ends nothing: every node reads the same records, and would end for it again and again. It is never taken for absent
/// where that means something: what depends on it is left alone, and seen as it was known before.
/// </remarks>
public static class ViewBuilder
{
    /// <summary>The view of a fresh read of the store's root.</summary>
    /// <param name="read">All of the store.</param>
    /// <param name="known">An earlier view of the same store: records that are still at the revision known are taken from it, since most of a large cluster never changes between two reads.</param>
    /// <exception cref="HoldfastException">Code <c>format.too-new</c>: this build cannot read the store.</exception>
    public static ClusterView From(StoreView read, ClusterView? known = null)
    {
        if (read.Records.TryGetValue(RegistryKeys.Settings, out var settings)) StoreFormat.RequireReadable(settings.Value); // Before anything is taken for what it is not.
        var view = ClusterView.Empty with { Revision = read.Revision };
        foreach (var record in read.Records.Values) view = Put(view, known ?? ClusterView.Empty, record.Key, record.Value, record.Revision);
        foreach (var role in view.Statuses.Keys)
        {
            if (!view.Placements.ContainsKey(role) && view.Roles.ContainsKey(role.Role) && !view.Unreadable.ContainsKey(RegistryKeys.Placement(role)))
                view = Freeze(view, known ?? ClusterView.Empty, RegistryKeys.Placement(role), 0, "It is missing, although an owner has reported the role's status.");
        }

        return view;
    }

    /// <summary>The view after one revision's changes.</summary>
    /// <exception cref="HoldfastException">Code <c>format.too-new</c>: this build cannot read the store any more.</exception>
    public static ClusterView After(ClusterView view, StoreChange change)
    {
        foreach (var item in change.Changes)
        {
            if (item is { Key: RegistryKeys.Settings, Value: { } settings }) StoreFormat.RequireReadable(settings);
        }

        var before = view;
        foreach (var item in change.Changes) view = item.Value is { } value ? Put(view, view, item.Key, value, change.Revision) : Readable(Remove(view, item.Key), item.Key);
        foreach (var item in change.Changes)
        {
            if (item.Value is null && item.Key.StartsWith(RegistryKeys.Placements, StringComparison.Ordinal)) view = WithoutPlacement(view, before, item.Key);
        }

        return view with { Revision = Math.Max(view.Revision, change.Revision) };
    }

    /// <summary>A placement outlives its role, so that epochs never begin anew (leases rule 9): one that is deleted while the role is declared was deleted by hand.</summary>
    private static ClusterView WithoutPlacement(ClusterView view, ClusterView before, string key)
    {
        if (!RoleName.IsValid(Split(key).Name) || new RoleName(Split(key).Name) is var role && (!view.Roles.ContainsKey(role.Role) || !before.Placements.ContainsKey(role))) return view;
        view = Freeze(view, before, key, 0, "It was deleted.");
        return before.Unreadable.ContainsKey(key) ? view : view with { Unreadable = view.Unreadable.SetItem(key, view.Unreadable[key] with { IsRemembered = true }) };
    }

    private static ClusterView Put(ClusterView view, ClusterView known, string key, ReadOnlyMemory<byte> value, long revision)
    {
        try
        {
            return Readable(Read(view, known, key, value, revision), key);
        }
        catch (Exception unreadable) when (unreadable is JsonException or HoldfastException)
        {
            return Freeze(view, known, key, revision, unreadable.Message);
        }
    }

    private static ClusterView Readable(ClusterView view, string key) => view.Unreadable.ContainsKey(key) ? view with { Unreadable = view.Unreadable.Remove(key) } : view;

    private static ClusterView Freeze(ClusterView view, ClusterView known, string key, long revision, string problem)
    {
        var (prefix, name) = Split(key);
        var node = prefix is RegistryKeys.Nodes or RegistryKeys.Leases && EntityName.IsValid(name) ? new NodeName(name) : (NodeName?)null;
        var role = prefix is RegistryKeys.Roles or RegistryKeys.Placements or RegistryKeys.Replications && RoleName.IsValid(name) ? new RoleName(name) : (RoleName?)null;
        var before = (key, prefix) switch
        {
            (RegistryKeys.Settings, _) => view with { Settings = known.Settings, SettingsRevision = known.SettingsRevision },
            (RegistryKeys.Authority, _) => view with { Authority = known.Authority },
            (RegistryKeys.Access, _) => view with { Access = AccessRecord.Empty }, // Nobody but root and the nodes.
            (_, RegistryKeys.Nodes) when node is { } its => view with { Nodes = AsKnown(view.Nodes, known.Nodes, its) },
            (_, RegistryKeys.Roles) when role is { } its => view with { Roles = AsKnown(view.Roles, known.Roles, its) },
            (_, RegistryKeys.Placements) when role is { } its => view with { Placements = AsKnown(view.Placements, known.Placements, its) },
            (_, RegistryKeys.Replications) when role is { } its => view with { Replications = AsKnown(view.Replications, known.Replications, its) },
            (_, RegistryKeys.Disks) => view with { Disks = AsKnown(view.Disks, known.Disks, name) },
            // A lease that is not there proves nothing (leases rule 9), and what a node or an owner says of itself it says again.
            _ => Remove(view, key),
        };
        return before with { Unreadable = view.Unreadable.SetItem(key, new(key, revision, problem) { Node = node, Role = role, IsSettings = key == RegistryKeys.Settings }) };
    }

    private static ImmutableSortedDictionary<TKey, Versioned<T>> AsKnown<TKey, T>(ImmutableSortedDictionary<TKey, Versioned<T>> present, ImmutableSortedDictionary<TKey, Versioned<T>> known, TKey name)
        where TKey : notnull => known.TryGetValue(name, out var before) ? present.SetItem(name, before) : present;

    private static ClusterView Read(ClusterView view, ClusterView known, string key, ReadOnlyMemory<byte> value, long revision)
    {
        switch (key)
        {
            case RegistryKeys.Settings: return view with { Settings = RegistryJson.Decode(value, RegistryJson.Default.ClusterSettings), SettingsRevision = revision };
            case RegistryKeys.Access: return view with { Access = RegistryJson.Decode(value, RegistryJson.Default.AccessRecord) };
            case RegistryKeys.Authority:
                return view with { Authority = known.Authority is { } same && same.Revision == revision ? same : new(RegistryJson.Decode(value, RegistryJson.Default.AuthorityRecord), revision) };
            case RegistryKeys.Planner: return view with { PlannerRevision = revision };
        }

        var (prefix, name) = Split(key);
        return prefix switch
        {
            RegistryKeys.Nodes => view with { Nodes = Set(view.Nodes, known.Nodes, new NodeName(name), value, RegistryJson.Default.NodeRecord, revision, node => node.Name) },
            RegistryKeys.Leases => view with { Leases = Set(view.Leases, known.Leases, new NodeName(name), value, RegistryJson.Default.LeaseRecord, revision, lease => lease.Node) },
            RegistryKeys.Healths => view with { Health = Set(view.Health, known.Health, new NodeName(name), value, RegistryJson.Default.NodeHealth, revision) },
            RegistryKeys.Reachability => view with { Reachability = Set(view.Reachability, known.Reachability, new NodeName(name), value, RegistryJson.Default.NodeReachability, revision) },
            RegistryKeys.Services => view with
            {
                Services = Set(
                    view.Services, known.Services, new(name), value, RegistryJson.Default.NodeServices, revision),
            },
            RegistryKeys.DeviceClaims => view with { DeviceClaims = Set(view.DeviceClaims, known.DeviceClaims, name, value, RegistryJson.Default.DeviceClaim, revision) },
            RegistryKeys.Data => view with
            {
                Data = Set(
                    view.Data, known.Data, name, value, RegistryJson.Default.DataRecord, revision, data => data.Unit()),
            },
            RegistryKeys.Disks => view with
            {
                Disks = Set(
                    view.Disks, known.Disks, name, value, RegistryJson.Default.DiskRecord, revision, disk => disk.Name),
            },
            RegistryKeys.Builds => view with { Builds = Set(view.Builds, known.Builds, new NodeName(name), value, RegistryJson.Default.NodeBuild, revision) },
            RegistryKeys.Trusts => view with { Trusts = Set(view.Trusts, known.Trusts, new NodeName(name), value, RegistryJson.Default.NodeTrust, revision) },
            RegistryKeys.Roles => view with { Roles = Set(view.Roles, known.Roles, new RoleName(name), value, RegistryJson.Default.RoleSpec, revision, role => role.Name) },
            RegistryKeys.Placements => view with { Placements = Set(view.Placements, known.Placements, new RoleName(name), value, RegistryJson.Default.Placement, revision, placement => placement.Role) },
            RegistryKeys.Statuses => view with { Statuses = Set(view.Statuses, known.Statuses, new RoleName(name), value, RegistryJson.Default.RoleStatus, revision, status => status.Role) },
            RegistryKeys.Ledgers => view with { Ledgers = Set(view.Ledgers, known.Ledgers, new RoleName(name), value, RegistryJson.Default.JobLedger, revision) },
            RegistryKeys.Calendars => view with { Calendars = Set(view.Calendars, known.Calendars, name, value, RegistryJson.Default.NamedCalendar, revision) },
            RegistryKeys.Schedulers => view with { StoppedSchedulers = Set(view.StoppedSchedulers, known.StoppedSchedulers, new NodeName(name), value, RegistryJson.Default.SchedulerStop, revision) },
            RegistryKeys.SyncSessions => view with { SyncSessions = Set(view.SyncSessions, known.SyncSessions, name, value, RegistryJson.Default.SessionRecord, revision) },
            RegistryKeys.SyncEndpoints => view with { SyncEndpoints = Set(view.SyncEndpoints, known.SyncEndpoints, name, value, RegistryJson.Default.EndpointRecord, revision) },
            RegistryKeys.SyncTrials => view with { SyncTrials = Set(view.SyncTrials, known.SyncTrials, name, value, RegistryJson.Default.TrialRecord, revision) },
            RegistryKeys.Replications => view with { Replications = Set(view.Replications, known.Replications, new RoleName(name), value, RegistryJson.Default.ReplicationRecord, revision) },
            RegistryKeys.Rewinds => view with
            {
                Rewinds = Set(
                    view.Rewinds, known.Rewinds, new(name), value, RegistryJson.Default.RewindRecord, revision),
            },
            RegistryKeys.DeletedDatabases => view with
            {
                DeletedDatabases = Set(
                    view.DeletedDatabases, known.DeletedDatabases, new(name), value,
                    RegistryJson.Default.DeletedDatabase, revision),
            },
            RegistryKeys.PasswordChanges =>
                view with { PasswordChanges = view.PasswordChanges.SetItem(new(name), revision) },
            RegistryKeys.Members => view with { Members = Set(view.Members, known.Members, new RoleName(name), value, RegistryJson.Default.MemberReport, revision) },
            _ when key is RegistryKeys.RecoveryKey or RegistryKeys.ConsoleCertificate => view with { NodeFiles = view.NodeFiles.SetItem(key, revision) },
            _ when RegistryKeys.IsAlertSetting(key) => view with { AlertSettings = view.AlertSettings.SetItem(key, [.. value.Span]) },
            _ when RegistryKeys.EnvironmentSecretOf(key) is { } secret => view with { EnvironmentSecrets = view.EnvironmentSecrets.SetItem(secret, [.. value.Span]) },
            _ when key.StartsWith(RegistryKeys.DatabaseSecrets, StringComparison.Ordinal) => view with { DatabaseSecrets = view.DatabaseSecrets.SetItem(key, revision) },
            _ => view, // Tokens and secrets are read when they are needed, never planned on.
        };
    }

    private static ImmutableSortedDictionary<TKey, Versioned<T>> Set<TKey, T>(
        ImmutableSortedDictionary<TKey, Versioned<T>> present, ImmutableSortedDictionary<TKey, Versioned<T>> known, TKey name, ReadOnlyMemory<byte> value, JsonTypeInfo<T> type, long revision, Func<T, TKey>? nameOf = null)
        where TKey : notnull
    {
        if (known.TryGetValue(name, out var same) && same.Revision == revision) return present.SetItem(name, same);
        var record = RegistryJson.Decode(value, type);
        if (nameOf is not null && !nameOf(record).Equals(name)) throw new JsonException($"It contains the record for {nameOf(record)}.");
        return present.SetItem(name, new(record, revision));
    }

    private static ClusterView Remove(ClusterView view, string key)
    {
        var (prefix, name) = Split(key);
        return prefix switch
        {
            RegistryKeys.SyncSessions => view with { SyncSessions = view.SyncSessions.Remove(name) },
            RegistryKeys.SyncEndpoints => view with { SyncEndpoints = view.SyncEndpoints.Remove(name) },
            RegistryKeys.SyncTrials => view with { SyncTrials = view.SyncTrials.Remove(name) },
            RegistryKeys.DeviceClaims => view with { DeviceClaims = view.DeviceClaims.Remove(name) },
            RegistryKeys.Disks => view with { Disks = view.Disks.Remove(name) },
            RegistryKeys.Data => view with { Data = view.Data.Remove(name) },
            RegistryKeys.Services =>
                EntityName.IsValid(name) ? view with { Services = view.Services.Remove(new(name)) } : view,
            RegistryKeys.Reachability => EntityName.IsValid(name) ? view with { Reachability = view.Reachability.Remove(new NodeName(name)) } : view,
            _ when key is RegistryKeys.RecoveryKey or RegistryKeys.ConsoleCertificate => view with { NodeFiles = view.NodeFiles.Remove(key) },
            _ when RegistryKeys.IsAlertSetting(key) => view with { AlertSettings = view.AlertSettings.Remove(key) },
            _ when RegistryKeys.EnvironmentSecretOf(key) is { } secret => view with { EnvironmentSecrets = view.EnvironmentSecrets.Remove(secret) },
            _ when prefix != RegistryKeys.Calendars && !RoleName.IsValid(name) => view, // No name that anything was known by.
            RegistryKeys.Nodes or RegistryKeys.Leases or RegistryKeys.Healths or RegistryKeys.Builds or RegistryKeys.Trusts or RegistryKeys.Schedulers when !EntityName.IsValid(name) => view,
            RegistryKeys.Nodes => view with { Nodes = view.Nodes.Remove(new NodeName(name)) },
            RegistryKeys.Leases => view with { Leases = view.Leases.Remove(new NodeName(name)) },
            RegistryKeys.Healths => view with { Health = view.Health.Remove(new NodeName(name)) },
            RegistryKeys.Builds => view with { Builds = view.Builds.Remove(new NodeName(name)) },
            RegistryKeys.Trusts => view with { Trusts = view.Trusts.Remove(new NodeName(name)) },
            RegistryKeys.Roles => view with { Roles = view.Roles.Remove(new RoleName(name)) },
            RegistryKeys.Placements => view with { Placements = view.Placements.Remove(new RoleName(name)) },
            RegistryKeys.Statuses => view with { Statuses = view.Statuses.Remove(new RoleName(name)) },
            RegistryKeys.Ledgers => view with { Ledgers = view.Ledgers.Remove(new RoleName(name)) },
            RegistryKeys.Replications => view with { Replications = view.Replications.Remove(new RoleName(name)) },
            RegistryKeys.Rewinds => view with { Rewinds = view.Rewinds.Remove(new RoleName(name)) },
            RegistryKeys.DeletedDatabases => view with { DeletedDatabases = view.DeletedDatabases.Remove(new(name)) },
            RegistryKeys.PasswordChanges => view with { PasswordChanges = view.PasswordChanges.Remove(new(name)) },
            RegistryKeys.Members => view with { Members = view.Members.Remove(new RoleName(name)) },
            RegistryKeys.Calendars => view with { Calendars = view.Calendars.Remove(name) },
            RegistryKeys.Schedulers => view with { StoppedSchedulers = view.StoppedSchedulers.Remove(new NodeName(name)) },
            _ => view,
        };
    }

    private static (string Prefix, string Name) Split(string key)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal) + 1;
        return (key[..slash], key[slash..]);
    }
}
