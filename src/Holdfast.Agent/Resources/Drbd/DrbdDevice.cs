using System.Globalization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Runs DRBD's tools for one device. It decides nothing, and its callers take turns.</summary>
internal sealed class DrbdDevice(DrbdModule module, int minor)
{
    /// <summary>DRBD accepts at most 63 characters.</summary>
    public const int SecretLength = 48;

    private static readonly string[] DiskOptions =
    [
        "--fencing=resource-and-stonith",
        "--on-io-error=detach",
        "--c-fill-target=1M",
        "--c-min-rate=4M",
    ];

    // A silent peer is given up after 4 s. The two timeouts are in tenths of a second.
    private static readonly string[] NetOptions =
    [
        "--protocol=C",
        "--cram-hmac-alg=sha256",
        "--verify-alg=sha256",
        "--max-buffers=8000",
        "--ping-int=1",
        "--connect-int=2",
        "--ping-timeout=30",
        "--socket-check-timeout=5",
    ];

    public string DevicePath => $"/dev/drbd{Minor}";

    public long Bytes =>
        long.Parse(Sysfs.Attribute($"/sys/block/drbd{Minor}", "size") ?? "0", CultureInfo.InvariantCulture) * 512;

    /// <summary>Gets the ID of the copy that is configured here, if any.</summary>
    public string? CopyId => ReadNote("copy");

    private string Minor => minor.ToString(CultureInfo.InvariantCulture);

    private string Resource => $"holdfast-{Minor}";

    /// <summary>Gets the directory that tells the helper and the next agent how the device is configured.</summary>
    private string Notes => Path.Join(module.Devices, Minor);

    public DrbdState? Read() => ProcDrbd.Parse(ProcDrbd.ReadText(), minor);

    /// <summary>Whether the connection was configured for a copy that has been replaced since.</summary>
    public bool HasOtherPeer(DiskReplica own, DiskReplica peer) =>
        ReadNote("endpoints") is { } endpoints && endpoints != Endpoints(own, peer);

    public async Task CreateMetadataAsync(DiskReplica copy, bool isSource, CancellationToken stop)
    {
        await MetaAsync(copy, ["create-md", "--force"], stop);
        await MetaAsync(copy, ["write-dev-uuid", copy.Id], stop);

        // A first data generation, with the flags "consistent" and "was up to date". No promotion is ever forced.
        if (isSource)
            await MetaAsync(copy, ["set-gi", $"{copy.Id}:0:0:0:1:1", "--force"], stop);
    }

    /// <summary>Whether a detached copy has a bitmap UUID, which DRBD keeps until its peer has caught up.</summary>
    public async Task<bool> IsAheadAsync(DiskRecord disk, DiskReplica copy, CancellationToken stop)
    {
        await module.LoadAsync(stop);
        await RequireOwnDevicesAsync(disk, copy, stop);
        var generations = await MetaAsync(copy, ["get-gi"], stop);
        return generations.Split(':') is [_, var bitmap, ..] && bitmap.Any(digit => digit != '0');
    }

    public async Task AttachAsync(DiskRecord disk, DiskReplica copy, CancellationToken stop)
    {
        await module.LoadAsync(stop);
        await RequireOwnDevicesAsync(disk, copy, stop);
        await MetaAsync(copy, ["apply-al"], stop);
        Directory.CreateDirectory(Notes);
        WriteNote("copy", copy.Id);
        await SetupAsync(["new-resource", Resource, "--on-no-data-accessible=io-error"], stop);
        await SetupAsync(["new-minor", Resource, Minor, "0"], stop);
        Directory.CreateDirectory(DiskRecords.DevicePrefix);
        File.Delete(DiskRecords.DevicePrefix + disk.Name);
        File.CreateSymbolicLink(DiskRecords.DevicePrefix + disk.Name, DevicePath);
        string[] metadata = copy.Metadata is null ? [copy.Device, "internal"] : [copy.Metadata, "flexible"];
        await SetupAsync(["attach", Minor, copy.Device, .. metadata, .. DiskOptions], stop);
        await SaveSizeAsync(stop);
    }

    public Task ConnectAsync(DiskReplica own, DiskReplica peer, string secret, bool discard, CancellationToken stop)
    {
        File.Delete(Path.Join(Notes, "peer-outdated")); // An agent that was killed during a promotion leaves it.
        WriteNote("endpoints", Endpoints(own, peer));
        string[] connect =
        [
            "connect",
            Resource,
            .. Endpoints(own, peer).Split(' '),
            .. NetOptions,
            $"--shared-secret={secret}",
        ];
        return SetupAsync(discard ? [.. connect, "--discard-my-data"] : connect, stop);
    }

    // Without --force, DRBD would negotiate with the peer and outdate a copy by itself.
    public async Task DisconnectAsync(CancellationToken stop)
    {
        if (Read() is { Link: not DrbdLink.StandAlone })
        {
            var endpoints = ReadNote("endpoints") ?? throw DrbdModule.Failure($"{DevicePath} was connected manually.");
            await SetupAsync(["disconnect", .. endpoints.Split(' '), "--force"], stop);
        }
    }

    /// <param name="isAlone">Whether the store has recorded the peer as outdated.</param>
    /// <param name="run">Runs the command.</param>
    public async Task PromoteAsync(bool isAlone, Func<string[], Task> run)
    {
        try
        {
            if (isAlone)
                WriteNote("peer-outdated", "");
            await run(["drbdsetup", "primary", Minor]);
        }
        finally
        {
            File.Delete(Path.Join(Notes, "peer-outdated"));
        }
    }

    public Task DemoteAsync(CancellationToken stop) => SetupAsync(["secondary", Minor], stop);

    public Task ResumeAsync(CancellationToken stop) => SetupAsync(["resume-io", Minor], stop);

    public Task AbortAsync(CancellationToken stop) =>
        module.RunAsync(ReplicatedMounts.AbortCommand(DevicePath, module.Devices), stop);

    public Task VerifyAsync(CancellationToken stop) => SetupAsync(["verify", Minor, "--start=0"], stop);

    public Task ResizeAsync(CancellationToken stop) => SetupAsync(["resize", Minor], stop);

    /// <summary>Saves where internal metadata is, so that it is found after the device has been enlarged.</summary>
    public Task SaveSizeAsync(CancellationToken stop) => SetupAsync(["check-resize", Minor], stop);

    public async Task DownAsync(CancellationToken stop)
    {
        if (Read() is not null)
            await SetupAsync(["down", Resource], stop);
        var links = Directory.CreateDirectory(DiskRecords.DevicePrefix).GetFiles();
        foreach (var link in links.Where(link => link.LinkTarget == DevicePath))
            link.Delete();
        if (Directory.Exists(Notes))
            Directory.Delete(Notes, recursive: true);
    }

    // A name such as /dev/sdb may belong to another disk after a reboot, which a resync would overwrite.
    private async Task RequireOwnDevicesAsync(DiskRecord disk, DiskReplica copy, CancellationToken stop)
    {
        const string Hint = "Attach the right device, or run 'holdfast disk replace'.";
        if (!copy.Id.Equals(await ReadIdAsync(copy, stop), StringComparison.OrdinalIgnoreCase))
            throw DrbdModule.Failure($"{copy.Metadata ?? copy.Device} belongs to another DRBD device.", Hint);
        if (copy.Metadata is null)
            return;
        var data = await DiskInspector.InspectAsync(copy.Device, stop);
        var isNew = data.Content is null && copy is { State: not ReplicaState.Current, CurrentUntil: null };
        if (data.Uuid != disk.AdoptedUuid && !isNew && data.StablePath != copy.Device)
            throw DrbdModule.Failure($"{copy.Device} does not hold file system {disk.AdoptedUuid}.", Hint);
    }

    private async Task<string> ReadIdAsync(DiskReplica copy, CancellationToken stop)
    {
        try
        {
            return await MetaAsync(copy, ["read-dev-uuid"], stop);
        }
        catch (HoldfastException) when (copy.Metadata is null)
        {
            await MetaAsync(copy, ["check-resize"], stop);
            return await MetaAsync(copy, ["read-dev-uuid"], stop);
        }
    }

    private string Endpoints(params DiskReplica[] copies) =>
        string.Join(
            ' ',
            copies.Select(copy =>
                copy.Address.Contains(':') ? $"ipv6:[{copy.Address}]:{Minor}" : $"ipv4:{copy.Address}:{Minor}"
            )
        );

    private string? ReadNote(string name) =>
        File.Exists(Path.Join(Notes, name)) ? File.ReadAllText(Path.Join(Notes, name)) : null;

    private void WriteNote(string name, string text) => File.WriteAllText(Path.Join(Notes, name), text);

    private Task<string> SetupAsync(string[] arguments, CancellationToken stop) =>
        module.RunAsync(["drbdsetup", .. arguments], stop);

    private Task<string> MetaAsync(DiskReplica copy, string[] arguments, CancellationToken stop)
    {
        string[] place = copy.Metadata is null ? [copy.Device, "internal"] : [copy.Metadata, "flex-external"];
        return module.RunAsync(["drbdmeta", Minor, "v08", .. place, .. arguments], stop);
    }
}
