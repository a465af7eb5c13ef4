using System.Text.Json;
using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Operations;

/// <summary>Looks for <see cref="OutsideUsers"/> of a role's disks before a planned move stops anything.</summary>
internal sealed class BusyDiskCheck(
    ClusterOperations operations,
    ILeash leash,
    Func<NodeRecord, PeerClient?> clientFor,
    EventJournal journal,
    TimeProvider time
)
{
    private const string Path = "v1/peer/disk-users";

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    // A command that only passes by, such as ls, is gone by then.
    private static readonly TimeSpan SecondLook = TimeSpan.FromMilliseconds(500);

    public void MapEndpoints(NodeRoutes routes) =>
        routes.MapPeer(
            $"POST /{Path}",
            () => PeerJson.Default.IReadOnlyListString,
            async http => await FindHereAsync(await NodeApi.BodyAsync(http, PeerJson.Default.PeerDiskUsersRequest))
        );

    /// <param name="plan">Plans the move. It throws if that is refused, so that nothing is ended in vain.</param>
    /// <exception cref="HoldfastException">Code <c>role.disk-in-use</c>.</exception>
    public Task BeforeMoveAsync(HttpContext http, Func<ClusterView, Observations, PlanStep.Place> plan)
    {
        var (view, seen) = operations.CurrentSituation();
        return
            HasDisk(view, http.Role()) && plan(view, seen).Next is { Phase: PlacementPhase.Releasing, Owner: { } owner }
            ? RequireFreeAsync(http, owner, [http.Role()])
            : Task.CompletedTask;
    }

    /// <exception cref="HoldfastException">Code <c>role.disk-in-use</c>.</exception>
    public Task BeforeDrainAsync(HttpContext http)
    {
        var (view, seen) = operations.Situation();
        var owned = view
            .Placements.Values.Select(placement => placement.Value)
            .Where(placement => !placement.IsFree && placement.Owner == http.Node() && HasDisk(view, placement.Role))
            .Select(placement => placement.Role)
            .ToList();
        return owned.Count == 0
            ? Task.CompletedTask
            : RequireFreeAsync(http, http.Node(), [.. owned.Except(WhatIf.Reboot(view, seen, http.Node()).Stay.Keys)]);
    }

    private static bool HasDisk(ClusterView view, RoleName role) =>
        view.Roles.GetValueOrDefault(role).Value?.Resources.Any(one => one.Type == DiskResourceType.TypeName) == true;

    private async Task RequireFreeAsync(HttpContext http, NodeName owner, RoleName[] roles)
    {
        var end = Booleans.Parse(http.Query(RoleApi.EndProcesses.Name)) is true;
        if (await AskAsync(owner, new([.. roles.Select(role => role.Value)], end)) is not [_, ..] busy)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "role.disk-in-use",
            $"On node {owner}, {string.Join("; ", busy)}. No role was stopped.",
            end
                ? "They could not be ended. See 'holdfast events'."
                : "Close them, or repeat the command with --end-processes. If one is your own shell, run 'cd /' first."
        );
    }

    /// <summary>A node that cannot answer must not keep its roles.</summary>
    private async Task<IReadOnlyList<string>?> AskAsync(NodeName owner, PeerDiskUsersRequest request)
    {
        var (record, (view, seen)) = (operations.FindNode(owner).Value, operations.Situation());
        try
        {
            return !Planner.IsUp(view, seen, owner)
                ? null
                : await CallAsync().WaitAsync(AnswerLimit, time, CancellationToken.None);
        }
        catch (Exception error)
            when (error is HoldfastException or LeashRefusedException or IOException or TimeoutException)
        {
            journal.Add("role.disks-unchecked", $"The disks on {owner} were not checked for users: {error.Message}");
            return null;
        }

        async Task<IReadOnlyList<string>?> CallAsync() =>
            clientFor(record) is { } client
                ? JsonSerializer.Deserialize(
                    await client.PostForBytesAsync(
                        record,
                        Path,
                        request,
                        PeerJson.Default.PeerDiskUsersRequest,
                        CancellationToken.None
                    ),
                    PeerJson.Default.IReadOnlyListString
                )
                : await Task.Run(() => FindHereAsync(request));
    }

    private async Task<IReadOnlyList<string>> FindHereAsync(PeerDiskUsersRequest request)
    {
        var view = operations.Situation().View;
        var disks =
            from name in request.Roles
            let role = view.Roles.GetValueOrDefault(new(name)).Value
            from resource in role?.Resources ?? []
            where resource.Type == DiskResourceType.TypeName
            select (Role: role, Resource: resource);
        List<string> busy = [];
        foreach (var (role, disk) in disks)
        {
            if (!await IsMountedAsync() || MountTable.At(disk.RequiredText("target")) is not { } mount)
                continue;
            var users = new OutsideUsers(mount, role, time);
            if (request.End)
                await users.EndAsync(IsMountedAsync, text =>
                    journal.Add("resource.user-ended", text, role.Name.Value, disk.Name.Value)
                );
            if (users.Find().Count == 0)
                continue;
            await Task.Delay(SecondLook, time);
            if (users.Find() is [_, ..] found)
                busy.Add($"{mount.Target} of role {role.Name} is in use by {MountUser.Describe(found)}");

            async Task<bool> IsMountedAsync() =>
                (await leash.GetStateAsync(CancellationToken.None)).Units.Any(unit =>
                    unit.Kind == UnitKind.Mount && unit.Unit == $"{role.Name}/{disk.Name}"
                );
        }

        return busy;
    }
}
