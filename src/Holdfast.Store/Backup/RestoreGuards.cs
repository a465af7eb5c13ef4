using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Store.Registry;

namespace Holdfast.Store.Backup;

/// <summary>Keeps a restored configuration from running without its data (ADR 142). Pure.</summary>
/// <param name="backup">The configuration to restore.</param>
/// <param name="intoAnother">Whether it is restored into a different cluster, whose hosts may be empty.</param>
public sealed class RestoreGuards(ClusterView backup, StoreView present, bool intoAnother)
{
    private const string FleetServer = "fleet-server";

    // Any other type counts as having data, so that a new type is safe by default.
    private static readonly string[] TypesWithoutData =
    [
        "process",
        "script",
        "service",
        "ip-address",
        "network-name",
        "files",
        "management",
        JobRoles.ResourceType,
    ];

    /// <summary>Gets the roles that were online, and are restored as stopped.</summary>
    public IEnumerable<RoleSpec> StoppedRoles =>
        Roles.Where(role => intoAnother && role.Desired == DesiredState.Online && HasData(role));

    /// <summary>Gets the jobs and syncs that are restored as paused.</summary>
    public IEnumerable<RoleSpec> PausedJobs =>
        intoAnother
            ? NewRoles.Where(role => role.Resources.Any(one => one.Type == JobRoles.ResourceType))
            : Roles.Where(IsChangedSync);

    private IEnumerable<RoleSpec> Roles => backup.Roles.Values.Select(role => role.Value);

    private IEnumerable<RoleSpec> NewRoles =>
        Roles.Where(role => !present.Records.ContainsKey(RegistryKeys.Role(role.Name)));

    /// <summary>Returns the backup's records with the <see cref="StoppedRoles"/> set to offline.</summary>
    public ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> StopRoles(
        ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> records
    )
    {
        foreach (var role in StoppedRoles)
        {
            var value = RegistryJson.Encode(
                role with
                {
                    Desired = DesiredState.Offline,
                },
                RegistryJson.Default.RoleSpec
            );
            records = records.SetItem(RegistryKeys.Role(role.Name), value);
        }

        return records;
    }

    /// <summary>Adds the guards to a restore's steps, in an order that is safe to interrupt anywhere.</summary>
    public IEnumerable<RestoreStep> AddTo(IEnumerable<RestoreStep> steps, DateTimeOffset now) =>
        [.. ExpectData().Select(StepOf), .. PauseJobs(now).Select(StepOf), .. steps, .. AllowRestores().Select(StepOf)];

    private static bool HasData(RoleSpec role) => role.Resources.Any(one => !TypesWithoutData.Contains(one.Type));

    // The folders have moved on since the backup, and an earlier rule or source would overwrite them unchecked.
    private bool IsChangedSync(RoleSpec role)
    {
        if (role.Sync is null)
            return false;
        var stored = present.Records.GetValueOrDefault(RegistryKeys.Role(role.Name)) is { } record
            ? RestorePlan.Read(record)
            : null;
        return stored is not { Deleting: false }
            || (stored.Desired, role.Desired) is (DesiredState.Offline, DesiredState.Online)
            || stored.Sync != SyncMemberships.Assign(stored, role, SyncEndpointSpec.MembershipFormat).Sync;
    }

    private JobLedger LedgerOf(RoleSpec job, DateTimeOffset now) =>
        present.Records.TryGetValue(RegistryKeys.Ledger(job.Name), out var record) && !NewRoles.Contains(job)
            ? RegistryJson.Decode(record.Value, RegistryJson.Default.JobLedger)
            : JobLedger.New(job.Name, now);

    private IEnumerable<StoreWrite> ExpectData()
    {
        var created = NewRoles.Select(role => role.Name).ToHashSet();

        // Earlier releases recorded nothing about a fleet server's data.
        var fleets =
            from role in Roles
            from resource in role.Resources
            where resource.Type == FleetServer && backup.ExpectedData(role.Name, resource) is null
            select DataRecords.Expect(role.Name, resource, DataKind.Fleet);
        return from record in backup.ExpectedData().Concat(fleets)
            where created.Contains(record.Role.Role) || (intoAnother && !IsKnown(record))
            select DataWrites.Put(record with { Mismatches = [] });
    }

    private bool IsKnown(DataRecord record) =>
        present.Records.ContainsKey(RegistryKeys.Data + record.Unit())
        || present.Records.ContainsKey(RegistryKeys.Replication(record.Role));

    // A pause, unlike a stop, survives applying the job's policy again.
    private IEnumerable<StoreWrite> PauseJobs(DateTimeOffset now) =>
        from job in PausedJobs
        let ledger = LedgerOf(job, now) with
        {
            Hold = new(now, "the cluster was restored from a backup"),
        }
        select new StoreWrite(
            RegistryKeys.Ledger(job.Name),
            RegistryJson.Encode(ledger, RegistryJson.Default.JobLedger)
        );

    // A rebuild names each database's backup. The record from an earlier restore would refuse to restore it.
    private IEnumerable<StoreWrite> AllowRestores() =>
        from role in Roles
        where intoAnother && role.Replication is { IsRestored: true } && backup.ExpectedDatabase(role.Name) is null
        let write = DataWrites.Forget(role.Name, role.Replication!.Resource)
        where present.Records.ContainsKey(write.Key)
        select write;

    private RestoreStep StepOf(StoreWrite write) =>
        present.Records.TryGetValue(write.Key, out var record)
            ? new(
                write.Key,
                write.Value is null ? RestoreAction.Delete : RestoreAction.Change,
                record.Revision,
                write.Value
            )
            : new(write.Key, RestoreAction.Create, 0, write.Value);
}
