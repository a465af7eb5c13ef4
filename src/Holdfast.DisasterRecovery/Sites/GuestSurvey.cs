using System.Net.Sockets;
using Holdfast.Agent.Health;
using Holdfast.Blocks.Machines;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Linux.Network;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>Gathers the facts for <see cref="GuestPlanner"/>.</summary>
internal static class GuestSurvey
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(4);
    private static readonly Prerequisite[] Programs =
    [
        new("qemu-system-x86_64", "qemu-system-x86", "virtual machines", Need.ForSome),
        new("qemu-img", "qemu-utils", "overlays", Need.ForSome),
        new("qemu-storage-daemon", "qemu-system-common", "overlays", Need.ForSome),
    ];

    /// <param name="isDrill">Whether all nodes count as lost, without being contacted.</param>
    public static async Task<GuestFacts> ReadAsync(
        DisasterRecoveryContext context,
        ClusterManifest manifest,
        GuestOptions options,
        bool isDrill,
        CancellationToken cancellationToken
    )
    {
        var appliance = await context.RequireApplianceAsync(cancellationToken);
        var layout = manifest.Layout;
        var members = layout.Nodes.Where(node => node.Kind != NodeKind.Client).ToList();
        if (options.Nodes?.Except(members.Select(node => node.Name)).FirstOrDefault() is { } unknown)
            throw ScenarioErrors.InvalidOption(
                "nodes",
                NearestName.Sentence("node", unknown, members.Select(node => node.Name))
            );

        var presences = await Task.WhenAll(
            members.Select(node =>
                isDrill ? Task.FromResult(Presence.Silent) : ProbeAsync(node, context.Time, cancellationToken)
            )
        );
        var roles = await context.LocalAgent!.CallAsync(RoleApi.List, cancellationToken);
        List<NodeFacts> nodes = [];
        foreach (var (node, presence) in members.Zip(presences))
        {
            var name = Guest.NameOf(layout.Id, node.Name);
            var hasGuest =
                roles.Any(role => role.Name == name) || GuestHost.HasState(Path.Join(appliance.Guests, name));
            var (snapshot, warnings) = await MachineBackups.SelectAsync(
                context,
                layout.Id,
                node.Name,
                cancellationToken
            );
            var backup = snapshot is null
                ? null
                : await ReadBackupAsync(context, snapshot, presence, cancellationToken);
            nodes.Add(new(node, presence, backup, hasGuest && !isDrill) { SelectionWarnings = warnings });
        }

        var host = new HostFacts(
            appliance,
            [.. MachineProbe.Interfaces().Where(one => Directory.Exists($"/sys/class/net/{one.Name}/bridge"))],
            new DriveInfo(appliance.Directory).AvailableFreeSpace,
            MachineGauge.Memory().Free
        )
        {
            PasswordFile = context.PasswordFile,
            MissingPrograms = [.. Prerequisites.Missing(_ => ProcessSpec.SystemPath, Programs).Select(one => one.Name)],
            ServedLuns = isDrill
                ? []
                : [.. StandInFiles.List(appliance).Where(one => !one.IsDiscarded).Select(one => one.Url)],
            KvmObstacle = Kvm.FindObstacle(),
        };
        return new(layout, manifest.ReadConfiguration(), nodes, host, options);
    }

    public static async Task<Presence> ProbeAsync(
        LayoutNode node,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        await TcpProbe.ConnectAsync(node.Address, node.ApiPort, ConnectLimit, time, cancellationToken) switch
        {
            SocketError.Success => Presence.Answers,
            SocketError.ConnectionRefused => Presence.AddressTaken,
            _ => Presence.Silent,
        };

    internal static async Task<NodeBackup> ReadBackupAsync(
        DisasterRecoveryContext context,
        Snapshot snapshot,
        Presence presence,
        CancellationToken stop
    )
    {
        var machine = await MachineSnapshot.OpenAsync(context.Vault, snapshot, stop);

        // Its copy of the store is not used here, even if it is the only one.
        var described = machine.Description with { Node = null };
        var backup = new NodeBackup(MachineBackups.Describe(snapshot), machine.Description)
        {
            Warnings = [.. MachineBackups.Warnings(snapshot, described)],
        };
        if (presence != Presence.Answers && await MachineBackups.FindDamageAsync(context, snapshot, stop) is { } damage)
            return backup with { Problem = $"{damage} {VolumeSnapshots.SkipHint(snapshot)}" };
        try
        {
            var unadapted = await new MachineDisk(machine, context.Time).InspectAsync(stop);
            var absent = await AbsentVolumeWarnings.FindAsync(context, machine, stop);
            return backup with { Warnings = [.. absent, .. backup.Warnings, .. unadapted] };
        }
        catch (HoldfastException error)
        {
            return backup with { Problem = $"{error.Message} {error.Hint}".TrimEnd() };
        }
    }
}
