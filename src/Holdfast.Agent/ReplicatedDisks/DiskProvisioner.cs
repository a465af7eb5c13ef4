using System.Net;
using System.Security.Cryptography;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>Creates disks and replaces copies. A new copy is recorded as failed until it is initialized.</summary>
internal sealed class DiskProvisioner(DiskStore store, DiskService disks, IReplicaNodes nodes, TimeProvider time)
{
    private const int FirstPort = 7900;
    private static readonly TimeSpan VerifyEvery = TimeSpan.FromDays(30);

    public async Task<string> CreateAsync(DiskCreateRequest request, CancellationToken stop)
    {
        var (disk, fileSystem) = (Declare(request), request.Adopt ? null : request.FileSystem ?? "ext4");
        var source = await nodes.SurveyAsync(disk.Copies[0].Node, new(disk, request.Adopt, fileSystem), stop);
        var target = await nodes.SurveyAsync(disk.Copies[1].Node, new(disk, FileSystem: fileSystem), stop);
        disk = disk with
        {
            Copies = [source.Copy, target.Copy],
            AdoptedUuid = source.Uuid,
            SectorBytes = source.SectorBytes,
        };
        if (!request.Adopt && target.Bytes < source.Bytes)
            (source, target) = (target, source);
        RequireFit(disk, target, source.Bytes);

        var view = store.View;
        RequireUnused(view, disk);
        if (disks.IsDryRun)
            return $"Would create disk {disk.Name} ({ByteSize.Describe(source.Bytes)}).";
        if (!await store.TryCommitAsync(view, disk.Name, disk, stop))
            throw DiskService.Refused("The cluster changed meanwhile.", "Try again.");
        var order = new ReplicaOrder(disk);
        try
        {
            // Of two concurrent requests for one port, at least the later one sees the other now.
            RequireUnused(store.View with { Disks = store.View.Disks.Remove(disk.Name) }, disk);
            order = order with
            {
                AreZeroed =
                    disk.HasEvidence
                    && !request.Adopt
                    && await nodes.TryZeroAsync(target.Copy.Node, order, stop)
                    && await nodes.TryZeroAsync(source.Copy.Node, order, stop),
            };
            await nodes.InitializeAsync(
                source.Copy.Node,
                order with
                {
                    Adopt = request.Adopt,
                    FileSystem = fileSystem,
                },
                stop
            );
            await SetStateAsync(disk.Name, source.Copy, ReplicaState.Current, stop);
        }
        catch (HoldfastException)
        {
            await disks.UpdateAsync(disk.Name, (_, _) => null, stop);
            throw;
        }

        await InitializeTargetAsync(order, target.Copy, stop);
        return $"Created disk {disk.Name} ({ByteSize.Describe(source.Bytes)}). Use it as device "
            + $"{DiskRecords.DevicePrefix}{disk.Name}. It is redundant once it has been copied to {target.Copy.Node}.";
    }

    public async Task<string> ReplaceAsync(string name, DiskReplaceRequest request, CancellationToken stop)
    {
        var disk = DiskService.Find(store.View, name);
        var old = DiskService.CopyOn(disk, request.Node);
        var (kept, copy) = (disk.PeerOf(old.Node), Locate(request.With, disk.AdoptedUuid is not null));
        if (copy.Node == old.Node && request.With.Address is null)
            copy = copy with { Address = old.Address };
        RequirePair(kept, copy);
        DiskService.RequireDispensable(store.View, disk, old);
        var order = new ReplicaOrder(disk.With(old.Node, copy)) { Replaces = copy.Node == old.Node ? old : null };
        var survey = await nodes.SurveyAsync(copy.Node, order, stop);
        if (await nodes.FindActivityAsync(kept.Node, disk, stop) is not { Disk: >= DrbdDisk.Consistent } source)
            throw DiskService.Refused($"Node {kept.Node} cannot read its copy of disk {name}.", "Bring it back first.");
        RequireFit(disk, survey, source.Bytes);

        await disks.UpdateAsync(
            name,
            (view, present) =>
            {
                DiskService.RequireDispensable(view, present, RequireSame(present, old));
                return disk = present.With(old.Node, survey.Copy) with { Pause = null };
            },
            stop
        );
        if (disks.IsDryRun)
            return $"Would give up {old.Device} on {old.Node}, "
                + $"and overwrite {copy.Device} on {copy.Node} with the content of disk {name}.";
        await InitializeTargetAsync(order with { Disk = disk }, survey.Copy, stop);
        return $"Disk {name} is being copied from {kept.Node} to {survey.Copy.Device} on {copy.Node}.";
    }

    private static DiskReplica RequireSame(DiskRecord disk, DiskReplica copy) =>
        disk.Copies.FirstOrDefault(present => present.Id == copy.Id)
        ?? throw DiskService.Refused($"The copy on {copy.Node} was replaced meanwhile.", "See 'holdfast disk status'.");

    private static void RequireUnused(ClusterView view, DiskRecord disk)
    {
        if (view.AllDisks().FirstOrDefault(other => other.Name == disk.Name || other.Port == disk.Port) is { } used)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "disk.exists",
                $"Disk {used.Name} already exists, on port {used.Port}.",
                "Choose another name or port."
            );
    }

    private static void RequireFit(DiskRecord disk, ReplicaSurvey target, long bytes)
    {
        var device = $"{target.Copy.Device} on {target.Copy.Node}";
        if (target.Bytes < bytes)
            throw DiskService.Refused(
                $"{device} is {bytes - target.Bytes} bytes too small.",
                "Choose a larger device."
            );
        if (target.SectorBytes != disk.SectorBytes)
            throw DiskService.Refused(
                $"{device} has another sector size than the other copy.",
                "Compare 'lsblk --topology' on both nodes."
            );
    }

    private static void RequirePair(DiskReplica one, DiskReplica other)
    {
        if (one.Node == other.Node)
            throw DiskService.Invalid($"Both copies would be on {one.Node}; name two different nodes.");
        if (one.Address == other.Address || one.Address.Contains(':') != other.Address.Contains(':'))
            throw DiskService.Invalid($"{one.Address} and {other.Address} must be different addresses of one family.");
    }

    private DiskRecord Declare(DiskCreateRequest request)
    {
        var (view, name) = (store.View, EntityName.Require(request.Name, "disk"));
        RecordFormat.RequireKey("replication", DiskRecord.SinceFormat, view.Settings!.Format, $"Disk {name}");
        if (request.Copies?.Select(copy => Locate(copy, request.Adopt)).ToList() is not [var one, var other])
            throw DiskService.Invalid("A replicated disk has exactly two copies.");
        RequirePair(one, other);
        if (request.FileSystem is not null && (request.Adopt || request.FileSystem is not ("ext4" or "xfs")))
            throw DiskService.Invalid("The file system must be ext4 or xfs, and cannot be set for an adopted disk.");
        if (request.Port is < 1024 or > IPEndPoint.MaxPort)
            throw DiskService.Invalid($"The port is {request.Port}; it must be between 1024 and 65535.");
        var free = Enumerable.Range(FirstPort, view.Disks.Count + 1).Except(view.AllDisks().Select(used => used.Port));
        var disk = new DiskRecord
        {
            Version = view.Settings.Format >= DiskRecord.EvidenceFormat ? DiskRecord.EvidenceVersion : 1,
            Name = name,
            Port = request.Port ?? free.First(),
            Generation = view.Settings.Generation,
            Copies = [one, other],
            VerifyEvery = VerifyEvery,
            VerifyDue = time.GetUtcNow() + VerifyEvery,
        };
        RequireUnused(view, disk);
        return disk;
    }

    private DiskReplica Locate(DiskLocation? location, bool isAdopted)
    {
        if (location is not { Node: not null, Device: ['/', ..], Metadata: null or ['/', ..] })
            throw DiskService.Invalid("Each copy needs a node and the absolute path of a device.");
        var node = store.View.Nodes.GetValueOrDefault(new(location.Node)).Value;
        if (node is not { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted })
            throw DiskService.Invalid($"{location.Node} is not a member of the cluster. A witness cannot hold a copy.");
        if (isAdopted != location.Metadata is not null)
            throw DiskService.Invalid("Each copy of an adopted disk needs a metadata device, and no other has one.");
        if (!IPAddress.TryParse(location.Address ?? node.Address, out var address))
            throw DiskService.Invalid(
                $"'{location.Address ?? node.Address}' is not an IP address; give one for {node.Name}."
            );
        return new()
        {
            Node = node.Name,
            Id = RandomNumberGenerator.GetHexString(16),
            Device = location.Device,
            Metadata = location.Metadata,
            Address = address.ToString(),
        };
    }

    private async Task InitializeTargetAsync(ReplicaOrder order, DiskReplica copy, CancellationToken stop)
    {
        var disk = order.Disk;
        try
        {
            await nodes.InitializeAsync(copy.Node, order, stop);
            await SetStateAsync(disk.Name, copy with { IsZeroed = order.AreZeroed }, ReplicaState.Outdated, stop);
        }
        catch (HoldfastException error)
        {
            var hint = $"Disk {disk.Name} has only one copy. Fix the cause, then run 'holdfast disk replace'.";
            throw new HoldfastException(error.Kind, error.Code, error.Message, hint, error);
        }
    }

    private Task SetStateAsync(string name, DiskReplica copy, ReplicaState state, CancellationToken stop) =>
        disks.UpdateAsync(
            name,
            (_, disk) => disk.With(RequireSame(disk, copy).Node, copy).With(copy.Node, state, time.GetUtcNow()),
            stop
        );
}
