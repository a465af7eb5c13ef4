using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>Judges a request to accept missing or different data, and returns the transaction that does so.</summary>
internal static class DataAcceptance
{
    public static (StoreTransaction Transaction, string Change) Plan(
        ClusterView view,
        RoleName role,
        ResourceName resource,
        AcceptDataRequest request
    )
    {
        if (request.Uuid is { } uuid)
            return Announce(view, role, resource, uuid, request.Keep);
        if (
            view.Roles.GetValueOrDefault(role).Value?.SuccessionOf(resource) is { } succession
            && !request.Keep
            && DataProblems.Of(view, role).All(one => one.Record.Resource != resource)
        )
            return Reinstate(view, role, succession);
        var (record, problem) = Select(view, role, resource, request.Node);
        if (request.Keep && (problem.Found.Count == 0 || record.Kind is DataKind.Database or DataKind.DiskImages))
        {
            throw Refuse(
                $"{problem.Message} Only a second file system, fleet or set of vaults can be accepted in addition.",
                "Repeat the command without --keep."
            );
        }

        // Jobs share their vaults, so one job cannot give a vault up.
        var keep = request.Keep || record.Kind == DataKind.JobVault;
        var placement = view.Placements.GetValueOrDefault(record.Role);
        if (
            !keep
            && placement.Value is { IsFree: false, Owner: { } owner }
            && record.Mismatches.All(mismatch => mismatch.Node != owner)
        )
        {
            throw Refuse(
                $"Role {role} is running on {owner}, which has reported no problem with its data.",
                $"Fix node {problem.Node}, or use --keep if each node has its own data. "
                    + $"To give up the data on {owner}, stop the role first."
            );
        }

        var next = record.Accept([.. problem.Found], keep);
        var (conditions, writes) = DataWrites.Replace(view, record.Role, resource, next);
        conditions = conditions.Add(new(RegistryKeys.Placement(record.Role), placement.Revision));
        if (record.Kind == DataKind.Database)
        {
            // Without this record the members are compared, and create a database only if all are still empty.
            var key = RegistryKeys.Replication(role);
            conditions = conditions.Add(new(key, view.Replications.GetValueOrDefault(role).Revision));
            writes = writes.Add(new(key, null));
        }

        return (
            new(conditions, writes),
            problem.Message + ResourceData.DescribeEmptyStart(Require(view, role, resource))
        );
    }

    private static (StoreTransaction Transaction, string Change) Reinstate(
        ClusterView view,
        RoleName name,
        DiskSuccession succession
    )
    {
        var (role, placement) = (view.Roles[name], view.Placements.GetValueOrDefault(name));
        var device = view.FindResource(name, succession.Resource)?.Text("device");
        if (placement.Value is { IsFree: false, Owner: { } owner } && device == succession.Device)
            throw Refuse(
                $"Role {name} is running on {owner}, and {device} has its current data.",
                "To give up that data, stop the role first."
            );
        var next = role.Value with { Successions = role.Value.Successions.Remove(succession) };
        var key = RegistryKeys.Role(name);
        return (
            new(
                [new(key, role.Revision), new(RegistryKeys.Placement(name), placement.Revision)],
                [new(key, RegistryJson.Encode(next, RegistryJson.Default.RoleSpec))]
            ),
            $"A recovery has moved {name}/{succession.Resource} to {succession.Device}. Any other disk with its file "
                + "system, such as one that it replaced, may lack all that was written since."
        );
    }

    private static (StoreTransaction Transaction, string Change) Announce(
        ClusterView view,
        RoleName role,
        ResourceName resource,
        string uuid,
        bool keep
    )
    {
        var disk = Require(view, role, resource);
        if (!Guid.TryParseExact(uuid, "D", out var parsed))
            throw Refuse("--uuid is not a UUID.", "Copy it from 'lsblk --fs'.");
        if (view.ExpectedData(role, disk) is not { Kind: DataKind.FileSystem } record)
            throw Refuse(
                $"Resource {role}/{resource} has no recorded file system.",
                "Only a disk that has been mounted needs this."
            );

        // Otherwise a failover before the change would find the present file system refused.
        var placement = view.Placements.GetValueOrDefault(role);
        if (!keep && placement.Value is { IsFree: false, Owner: { } owner })
            throw Refuse($"Role {role} is running on {owner}.", "Stop it first, or add --keep.");
        var (conditions, writes) = DataWrites.Replace(view, role, resource, record.Accept([$"{parsed}"], keep));
        return (
            new(conditions.Add(new(RegistryKeys.Placement(role), placement.Revision)), writes),
            $"Disk {role}/{resource} had the file system {string.Join(" or ", record.Ids)}, and gets {parsed}."
        );
    }

    private static ResourceSpec Require(ClusterView view, RoleName role, ResourceName resource)
    {
        if (!view.Roles.TryGetValue(role, out var spec))
            throw NearestName.NotFound("role", role.Value, view.Roles.Keys.Select(name => name.Value));
        return view.FindResource(role, resource)
            ?? throw NearestName.NotFound(
                "resource",
                resource.Value,
                spec.Value.Resources.Select(one => one.Name.Value)
            );
    }

    private static (DataRecord Record, DataProblem Problem) Select(
        ClusterView view,
        RoleName role,
        ResourceName resource,
        string? node
    )
    {
        Require(view, role, resource);
        var problems = DataProblems
            .Of(view, role)
            .Where(one => one.Record.Resource == resource && (node is null || one.Problem.Node == node))
            .ToList();
        if (problems is not [var first, ..])
        {
            throw Refuse(
                $"Resource {role}/{resource} has reported no missing or different data on {node ?? "any node"}.",
                $"The data is checked when the role starts. See 'holdfast role explain {role}'."
            );
        }

        return problems.TrueForAll(one =>
            one.Record == first.Record && one.Problem.Found.SequenceEqual(first.Problem.Found)
        )
            ? first
            : throw Refuse(string.Join(' ', problems.Select(one => one.Problem.Message)), "Choose one with --node.");
    }

    private static HoldfastException Refuse(string cause, string hint) =>
        new(ErrorKind.Conflict, "resource.cannot-accept", $"The data was not accepted. {cause}", hint);
}
