using System.Net.Sockets;
using Holdfast.Blocks.Machines;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Linux.Network;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;

namespace Holdfast.DisasterRecovery.Sites;

internal sealed class GuestMachines : IGuestMachines
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(1);

    public Task<Presence> ProbeAsync(LayoutNode node, TimeProvider time, CancellationToken stop) =>
        GuestSurvey.ProbeAsync(node, time, stop);

    public async Task<bool> IsStoreListeningAsync(Guest guest, TimeProvider time, CancellationToken stop) =>
        await TcpProbe.ConnectAsync(guest.Node.Address, guest.Store.Port, ConnectLimit, time, stop)
        == SocketError.Success;

    public async Task<string> FindSnapshotAsync(DisasterRecoveryContext context, Guest guest, CancellationToken stop) =>
        (await MachineBackups.OpenAsync(context, guest.Snapshot, stop)).Snapshot.Id;

    public async Task BuildDiskAsync(
        DisasterRecoveryContext context,
        Guest guest,
        FirstBoot firstBoot,
        CancellationToken stop
    )
    {
        var machine = firstBoot.KeepsIdentity
            ? await MachineBackups.UnsealAsync(context, guest.Snapshot, stop)
            : await MachineBackups.OpenAsync(context, guest.Snapshot, stop);
        StandInFiles.Access(guest.Directory, () =>
        {
            ApplianceSecrets.CreateDirectory(Path.GetDirectoryName(guest.Directory)!);
            ApplianceSecrets.CreateDirectory(guest.Directory);
            return true;
        });
        var disk = new MachineDisk(machine, context.Time)
        {
            RetiresStaleState = true,
            FirstBoot = firstBoot,
            OnIssue = issue =>
                context.Warn(NameText.ForPeople($"Node {guest.Node.Name}: {issue.Path}: {issue.Message}")),
        };
        await using (NodeScenario.ReportProgress(context, guest.Snapshot, () => disk.Progress))
            await disk.WriteAsync(guest.PreparedDisk, stop);
    }
}
