using System.Net.Sockets;
using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Agent.Roles;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Agent.VmBackups;

/// <summary>Connects this node's backup workers to the guests that they read, here or on another node.</summary>
internal sealed class VmBackupFeature(NodeContext node, RoleFeature roles, PeerFeature peers) : IAgentFeature
{
    private const string PeerPath = "v1/peer/vm-backup";
    private const UnixFileMode Everybody = (UnixFileMode)0b110_110_110;

    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(30);

    private CancellationToken _stopping;

    public void AddLoops(NodeLoops loops)
    {
        loops.Add("VM backup socket", ListenAsync);
        loops.Add("VM backup clean-up", RepairAsync);
    }

    public void MapEndpoints(NodeRoutes routes) => routes.MapPeer($"GET /{PeerPath}", ServePeerAsync);

    private static Task FailAsync(Stream client, string cause, CancellationToken token, bool isRefused = false) =>
        VmBackupProtocol.WriteAsync(client, new VmBackupReply { Error = cause, IsRefused = isRefused }, token);

    private async Task WaitForGuestsAsync(CancellationToken stop)
    {
        for (var state = node.Feed.Current; !HasGuests(state?.View); state = node.Feed.Current)
        {
            await node.Feed.WaitForNewsAsync(state, stop);
            stop.ThrowIfCancellationRequested();
        }

        bool HasGuests(ClusterView? view) => view is not null && AssignedVms.GuestsOf(view, node.Name).Any();
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        _stopping = stop;
        await WaitForGuestsAsync(stop);
        var files = JobFiles.Of(node.Options);
        var path = AssignedVms.SocketOf(files);
        files.PreparePipes();
        File.Delete(path);
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        File.SetUnixFileMode(path, Everybody);
        listener.Listen();
        while (true)
            _ = ServeWorkerAsync(await listener.AcceptAsync(stop));
    }

    private async Task ServeWorkerAsync(Socket socket)
    {
        await using var worker = new NetworkStream(socket, ownsSocket: true);
        if (VmBackupAccess.Identify(socket, node.Feed.Current!.View, node.Name) is { } access)
            await ServeAsync(worker, access);
    }

    private async Task ServePeerAsync(HttpContext http)
    {
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            http.Response.StatusCode = StatusCodes.Status426UpgradeRequired;
            return;
        }

        await ServeAsync(await PeerUpgrade.AcceptAsync(http, upgrade), worker: null);
    }

    /// <param name="worker">The local account that asks; null for another node, which has checked its worker.</param>
    private async Task ServeAsync(Stream client, VmBackupAccess? worker)
    {
        try
        {
            var request = await VmBackupProtocol
                .ReadRequestAsync(client, _stopping)
                .WaitAsync(RequestLimit, node.Time, _stopping);
            var view = node.Feed.Current!.View;
            var (role, guest) = AssignedVms
                .GuestsOf(view, node.Name)
                .FirstOrDefault(found => found.Role.Value == request.Role);
            if (request.Version != VmBackupRequest.CurrentVersion)
                await FailAsync(client, $"node {node.Name} runs another version of Holdfast", _stopping);
            else if (guest is null)
                await FailAsync(client, "the role no longer has a virtual machine", _stopping);
            else if (worker is not null && await worker.FindProblemAsync(guest, _stopping) is { } problem)
                await FailAsync(client, problem, _stopping, isRefused: true);
            else
                await RouteAsync(client, request, view, role, guest, mayForward: worker is not null);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or TimeoutException)
        {
            // The worker has gone, or reports the closed connection.
        }
    }

    private async Task RouteAsync(
        Stream client,
        VmBackupRequest request,
        ClusterView view,
        RoleName role,
        ResourceSpec guest,
        bool mayForward
    )
    {
        var owner = view.Placements.GetValueOrDefault(role).Value?.Owner;
        if (owner == node.Name)
        {
            var files = GuestUnit.FilesOf(node.Options.RunDirectory, node.Name, $"{role}/{guest.Name}");
            var declared = new BackupGuest(files, guest.Phrases("disks"), GuestSettings.HasGuestAgent(guest));
            await roles.GuestBackups.ServeAsync(client, request, declared, _stopping);
        }
        else if (mayForward && owner is { } other && view.Nodes.TryGetValue(other, out var record))
        {
            await ForwardAsync(client, request, record.Value);
        }
        else
        {
            await FailAsync(client, "its disks are in use, but the role is moving or offline", _stopping);
        }
    }

    private async Task ForwardAsync(Stream worker, VmBackupRequest request, NodeRecord owner)
    {
        try
        {
            await using var peer = await peers.Client!.UpgradeAsync(owner, PeerPath, _stopping);
            await VmBackupProtocol.WriteAsync(peer, request, _stopping);
            await StreamRelay.RunAsync(worker, peer, _stopping);
        }
        catch (HoldfastException error)
        {
            await FailAsync(worker, error.Message.TrimEnd('.'), _stopping);
        }
    }

    private async Task RepairAsync(CancellationToken stop)
    {
        await WaitForGuestsAsync(stop);
        Dictionary<RoleName, string?> reported = [];
        using var timer = new PeriodicTimer(RepairInterval, node.Time);
        do
        {
            await Task.WhenAll(AssignedVms.GuestsOf(node.Feed.Current!.View, node.Name).Select(RepairGuestAsync));
        } while (await timer.WaitForNextTickAsync(stop));

        async Task RepairGuestAsync((RoleName Role, ResourceSpec Guest) found)
        {
            var files = GuestUnit.FilesOf(node.Options.RunDirectory, node.Name, $"{found.Role}/{found.Guest.Name}");
            var problem = await roles.GuestBackups.RepairAsync(files, stop);
            stop.ThrowIfCancellationRequested();
            lock (reported)
            {
                if (problem is not null && problem != reported.GetValueOrDefault(found.Role))
                    node.Journal.Add(
                        "role.backup-stuck",
                        $"{node.Name} cannot clean up after a backup of the guest of {found.Role}: {problem}. It keeps trying.",
                        found.Role.Value
                    );
                reported[found.Role] = problem;
            }
        }
    }
}
