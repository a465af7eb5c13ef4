using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Vaults;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Native;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.DisasterRecovery;

/// <summary>Serves what cluster manifests and <c>holdfast recover</c> need from a running cluster.</summary>
internal sealed class DisasterRecoveryFeature(
    NodeContext node,
    OperationsFeature operations,
    MembershipFeature membership,
    VaultFeature vaults,
    PeerFeature peers
) : IAgentFeature
{
    private const string InspectPathsPath = "v1/peer/inspect-paths";
    private const int MostForkedItems = 1000;
    private const int LongestForkedItem = 260;

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(DisasterRecoveryApi.GetLayout, _ => ClusterLayouts.Of(operations.Cluster.Situation().View));
        routes.Map(DisasterRecoveryApi.GetKeys, GetKeysAsync);
        routes.Map(DisasterRecoveryApi.InspectDisk, InspectDiskAsync);
        routes.Map(DisasterRecoveryApi.InspectPaths, InspectPathsAsync);
        routes.MapPeer(
            $"POST /{InspectPathsPath}",
            () => DisasterRecoveryJson.Default.PathInspection,
            async http =>
                await PathInspector.InspectAsync(
                    await NodeRoutes.ReadAsync<InspectPathsRequest>(http),
                    node.Time,
                    http.RequestAborted
                )
        );
        routes.Map(DisasterRecoveryApi.FindSnapshot, FindSnapshotAsync);
        routes.Map(DisasterRecoveryApi.Probe, ProbeAsync);
        routes.Map(DisasterRecoveryApi.RecordFork, RecordForkAsync);
        routes.Map(DisasterRecoveryApi.HoldRole, HoldAsync);
        routes.Map(DisasterRecoveryApi.HoldRoleDisks, HoldDisksAsync);
        routes.Map(DisasterRecoveryApi.PrepareWriteBack, PrepareAsync);
        routes.Map(DisasterRecoveryApi.StartWriteBack, StartAsync);
        routes.Map(DisasterRecoveryApi.ReleaseRole, ReleaseAsync);
        routes.MapPeer(
            "POST /v1/peer/inspect-disk",
            () => DisasterRecoveryJson.Default.DiskFacts,
            async http => await InspectHereAsync(http, await NodeRoutes.ReadAsync<InspectDiskRequest>(http))
        );
    }

    private static Task<DiskFacts> InspectHereAsync(HttpContext http, InspectDiskRequest request) =>
        DiskInspector.InspectAsync(request.Device ?? "", http.RequestAborted);

    private Task<DiskFacts> InspectDiskAsync(HttpContext http, InspectDiskRequest request)
    {
        var record = operations.Cluster.FindNode(http.Node()).Value;
        return peers.ClientFor(record) is { } peer
            ? peer.InspectDiskAsync(record, request, http.RequestAborted)
            : InspectHereAsync(http, request);
    }

    private async Task<PathInspection> InspectPathsAsync(HttpContext http, InspectPathsRequest request)
    {
        var (record, json) = (operations.Cluster.FindNode(http.Node()).Value, DisasterRecoveryJson.Default);
        var stop = http.RequestAborted;
        if (peers.ClientFor(record) is not { } peer)
            return await PathInspector.InspectAsync(request, node.Time, stop);
        var answer = await peer.PostForBytesAsync(record, InspectPathsPath, request, json.InspectPathsRequest, stop);
        return JsonSerializer.Deserialize(answer, json.PathInspection)!;
    }

    private static WriteBackOrder Validate(WriteBackOrder? order) =>
        order
            is {
                Disk.Length: > 0,
                Vault.Length: > 0,
                PasswordFile.Length: > 0,
                Snapshot.Length: 64,
                Path: ['/', _, ..],
                Device: ['/', ..]
            }
            ? order
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                "A write-back needs disk, vault, passwordFile, a full snapshot ID, and absolute paths in path and device.",
                "Use 'holdfast recover volume'."
            );

    private async Task<string> FindSnapshotAsync(HttpContext http, FindSnapshotRequest request)
    {
        var look = new LookRequest(LookKind.Snapshots, request.Vault, request.PasswordFile, request.Snapshot);
        var snapshots = LookOutput.Read(ListingHelpers.ListSnapshots, await vaults.LookAtNodeAsync(http, look));
        return snapshots.Length > 0
            ? $"Node {http.Node()} can read the snapshot."
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                $"The vault {request.Vault} does not have the snapshot."
            );
    }

    private async Task<ProbeResult> ProbeAsync(HttpContext http, ProbeRequest request)
    {
        try
        {
            if (request.Vault is { } vault)
            {
                await vaults.LookAtNodeAsync(http, new(LookKind.Probe, vault));
                return new(IsPresent: true);
            }

            var output = await vaults.LookAtNodeAsync(http, new(LookKind.Directories, Path: request.Path ?? ""));
            var listing = JsonSerializer.Deserialize(output, ApiJson.Default.DirectoryListing)!;
            return new(listing.HasFiles || listing.Directories.Any(name => name != "lost+found"));
        }
        catch (HoldfastException error) when (error.Details?.Errno is Errno.NoSuchFile or Errno.NotAFolder)
        {
            return new(IsPresent: request.Vault is null && error.Details.Errno == Errno.NotAFolder);
        }
        catch (HoldfastException error)
            when (request.Vault is not null && error.Kind is ErrorKind.NotFound or ErrorKind.Unavailable)
        {
            return new(IsPresent: false);
        }
    }

    private async Task<RecordedFork> RecordForkAsync(HttpContext http, RecoveryFork request)
    {
        if (
            request.Items is not { Count: > 0 and <= MostForkedItems }
            || request.Items.Any(item => item is not { Length: > 0 and <= LongestForkedItem })
        )
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"items: must list 1 to {MostForkedItems} names of at most {LongestForkedItem} characters.",
                "Use 'holdfast recover'."
            );

        // The clock that dated a snapshot may have been ahead.
        var now = node.Time.GetUtcNow();
        var fork = new RecoveryFork(request.Items, request.Point < now ? request.Point : now) { At = now };
        var dropped = await operations.Cluster.RecordForkAsync(fork, http.RequestAborted);
        var message = $"A recovery took {Plural.Of(fork.Items.Count, "item")} back to {fork.Point.UtcDateTime:u}.";
        node.Journal.Add("recovery.forked", message);
        return new(dropped);
    }

    private async Task<string> HoldAsync(HttpContext http, WriteBackOrder order)
    {
        await operations.WriteBacks.ReserveAsync(http.Role(), Validate(order), http.RequestAborted);
        return Record(
            http,
            "write-back.held",
            $"is held for a recovery of {order.Disk} from snapshot {order.Snapshot[..8]}"
        );
    }

    private async Task<string> HoldDisksAsync(HttpContext http, RoleRecovery recovery)
    {
        var orders = (recovery.Disks ?? []).Select(disk => Validate(disk?.Order)).ToList();
        if (orders.Count == 0 || orders.DistinctBy(order => order.Disk).Count() < orders.Count)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                "disks: must list at least one disk, and each only once.",
                "Use 'holdfast recover volume'."
            );
        await operations.WriteBacks.ReserveAsync(http.Role(), recovery, http.RequestAborted);
        var disks = orders.Select(order => $"{order.Disk} from snapshot {order.Snapshot[..8]}");
        return Record(http, "write-back.held", $"is held for a recovery of {string.Join(", ", disks)}");
    }

    private async Task<string> PrepareAsync(HttpContext http, WriteBackOrder order)
    {
        await operations.WriteBacks.PrepareAsync(http.Role(), Validate(order), http.RequestAborted);
        return $"The next owner of role {http.Role()} prepares {order.Device}.";
    }

    private async Task<string> StartAsync(HttpContext http, WriteBackOrder order)
    {
        await operations.WriteBacks.StartAsync(http.Role(), Validate(order), http.RequestAborted);
        return $"The next owner of role {http.Role()} writes snapshot {order.Snapshot[..8]} to {order.Device}.";
    }

    private async Task<string> ReleaseAsync(HttpContext http)
    {
        var held = operations.WriteBacks.Find(http.Role());
        await operations.WriteBacks.ReleaseAsync(
            http.Role(),
            Booleans.Parse(http.Query("force")) is true,
            http.RequestAborted
        );
        if (held is null)
            return $"Role {http.Role()} is not held by a volume recovery.";
        var disks = WriteBackRules.Changes(held);
        return Record(
            http,
            "write-back.released",
            $"is released and {(held.StartsOnRelease() ? "starts" : "stays stopped")}. {char.ToUpperInvariant(disks[0])}{disks[1..]}"
        );
    }

    private string Record(HttpContext http, string kind, string outcome)
    {
        var message = $"Role {http.Role()} {outcome}.";
        node.Journal.Add(kind, message, http.Role().Value);
        return message;
    }

    private async Task<ClusterKeys> GetKeysAsync(HttpContext http)
    {
        var recoveryKey = await RecoveryKeyFeature.ReadAsync(node.Local, http.RequestAborted);
        RecoveryKeyRules.RequireSealing(recoveryKey.Fingerprint, http.Query("recoveryKey"));
        return node.Local.Keys is { } keys
            ? new(
                (await membership.ClusterKeys.CurrentAsync(http.RequestAborted)).Key,
                keys.Authorities().ExportCertificatePems()
            )
            : new(node.Local.SealingKey, null);
    }
}
