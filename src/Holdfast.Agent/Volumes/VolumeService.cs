using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Agent.Events;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Agent.Volumes;

/// <summary>Creates shared volumes and switches their maintenance mode. Any node can do so.</summary>
internal sealed class VolumeService(ClusterOperations cluster, Declaring declaring, EventJournal journal)
{
    /// <exception cref="HoldfastException">Code <c>shared-volume.not-found</c>.</exception>
    public static RoleSpec Find(ClusterView view, RoleName name) =>
        view.Volumes().FirstOrDefault(volume => volume.Name == name)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "shared-volume.not-found",
            $"There is no shared volume {name}.",
            "See 'holdfast volume list'."
        );

    public static RoleSpec Declare(VolumeCreateRequest request) =>
        new()
        {
            Name = new(EntityName.Require(request.Name, "volume")),
            PossibleOwners = [.. (request.Nodes ?? []).Select(node => new NodeName(node ?? ""))],
            Resources =
            [
                Resource("disk", DiskResourceType.TypeName, ("device", request.Device), ("fence", request.Fence)),
                Resource(
                    "volume",
                    VolumeSpec.ResourceType,
                    (VolumeSettings.PathKey, request.Path),
                    (VolumeSettings.OwnerTimeoutKey, request.OwnerTimeout),
                    (VolumeSettings.PortKey, request.Port?.ToString(CultureInfo.InvariantCulture))
                ),
            ],
        };

    /// <summary>Plans as if the volume were in maintenance mode, and reports what becomes of its dependents.</summary>
    public static VolumeMaintenance Preview(ClusterView view, Observations seen, RoleName name)
    {
        var volume = Find(view, name);
        if (view.AttachmentOf(name) is not { Phase: PlacementPhase.Assigned, Owner: { } attached })
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.not-online",
                $"Shared volume {name} is not attached to a node. Nothing was changed.",
                $"'holdfast role explain {name}' shows why.",
                details: new(SuggestedAction.Show($"role:{name}"))
            );
        }

        var affected = view.RunningDependentsOf(name).Where(dependent => dependent.Owner != attached).ToList();
        foreach (var role in affected.Select(dependent => dependent.Role.Role).Append(name))
            Planner.RequireNoMaintenance(view, role, seen.Wall);
        var outcome = WhatIf.Declared(view, seen, WithMaintenance(volume, true));
        return new(
            name.Value,
            attached.Value,
            [
                .. from dependent in affected
                let after = outcome.Placements[dependent.Role]
                select new AffectedRole(
                    dependent.Role.Role.Value,
                    dependent.Owner!.Value.Value,
                    after.IsFree ? null : attached.Value // A guest that cannot migrate yet follows later.
                ),
            ]
        );
    }

    public async Task<VolumeCreation> CreateAsync(
        VolumeCreateRequest request,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var (role, view) = (Declare(request), cluster.Situation().View);
        if (view.Roles.ContainsKey(role.Name))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.exists",
                $"Role {role.Name} already exists. Nothing was changed.",
                "Choose another name, or change the volume with 'holdfast apply'."
            );
        }

        var yaml = DeclarationWriter.Write(role);
        await declaring.ApplyAsync(yaml, dryRun, cancellationToken, view);
        return new(role.Name.Value, yaml, Created: !dryRun);
    }

    public VolumeMaintenance PreviewMaintenance(RoleName name)
    {
        var (view, seen) = cluster.CurrentSituation();
        return Preview(view, seen, name);
    }

    public async Task<VolumeMaintenance> StartMaintenanceAsync(RoleName name, CancellationToken cancellationToken)
    {
        var preview = PreviewMaintenance(name);
        await cluster.UpdateRoleAsync(name, role => WithMaintenance(role, true), cancellationToken, byHand: true);
        var message = $"Shared volume {name} is in maintenance mode: only {preview.AttachedNode} can use it.";
        journal.Add("volume.maintenance-begun", message, name.Value);
        return preview;
    }

    public async Task<string> EndMaintenanceAsync(RoleName name, CancellationToken cancellationToken)
    {
        if (!Find(cluster.CurrentSituation().View, name).Volume!.InMaintenance)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "maintenance.none",
                $"Shared volume {name} is not in maintenance mode.",
                "See 'holdfast volume list'."
            );
        }

        await cluster.UpdateRoleAsync(name, role => WithMaintenance(role, false), cancellationToken);
        var message = $"Shared volume {name} has left maintenance mode, and will be mounted on every member.";
        journal.Add("volume.maintenance-ended", message, name.Value);
        return message;
    }

    private static RoleSpec WithMaintenance(RoleSpec role, bool isOn) =>
        role.Volume is { } volume ? role with { Volume = volume with { InMaintenance = isOn } } : role;

    private static ResourceSpec Resource(string name, string type, params (string Key, string? Text)[] properties) =>
        new()
        {
            Name = new(name),
            Type = type,
            Properties = properties
                .Where(property => property.Text is not null)
                .ToImmutableSortedDictionary(
                    one => one.Key,
                    one => PropertyValue.Of(one.Text!),
                    StringComparer.Ordinal
                ),
        };
}
