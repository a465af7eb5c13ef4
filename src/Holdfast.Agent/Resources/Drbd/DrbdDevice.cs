using System.Globalization;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Runs DRBD's tools for one device. It decides nothing, and its callers take turns.</summary>
internal sealed class DrbdDevice(DrbdModule module, int minor)
{
    /// <summary>DRBD accepts at most 63 characters.</summary>
    public const int SecretLength = 48;

    /// <summary>The most bytes per second for a resync or a comparison, unless the disk sets another.</summary>
    public const long DefaultRate = 100 << 20;
    private const int SectorBytes = 512;
    private const string PassesErrorsNote = "passes-errors";

    // A peer that answers pings but completes no write is given up after twice 3 s.
    private static readonly string[] WriteTimeout = ["--timeout=30", "--ko-count=2"];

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
        .. WriteTimeout,
    ];

    public string DevicePath => $"/dev/drbd{Minor}";

    public long Bytes =>
        long.Parse(Sysfs.Attribute($"/sys/block/drbd{Minor}", "size") ?? "0", CultureInfo.InvariantCulture)
        * SectorBytes;

    /// <summary>Gets the ID of the copy that is configured here, if any.</summary>
    public string? CopyId => ReadNote("copy");

    /// <summary>Gets the position in the kernel's log from which DRBD has passed errors on, while it does.</summary>
    public long? PassesErrorsSince =>
        long.TryParse(ReadNote(PassesErrorsNote), CultureInfo.InvariantCulture, out var position) ? position : null;

    private string Minor => minor.ToString(CultureInfo.InvariantCulture);

    private string Resource => $"holdfast-{Minor}";

    /// <summary>Gets the directory that tells the helper and the next agent how the device is configured.</summary>
    /// <summary>Gets or sets the ID of a copy that lacks a write. Unlike a note, it outlives the device.</summary>
    public string? CopyWithFailedWrite
    {
        get => File.Exists(FailedWriteFile) ? File.ReadAllText(FailedWriteFile) : null;
        set
        {
            if (value is null)
                File.Delete(FailedWriteFile);
            else
                File.WriteAllText(FailedWriteFile, value);
        }
    }

    private string Notes => Path.Join(module.Devices, Minor);

    private string FailedWriteFile => $"{Notes}.failed-write";

    public DrbdState? Read() =>
        ProcDrbd.Parse(ProcDrbd.ReadText(), minor) is { } state
            ? state with
            {
                Bytes = Bytes,
                PassesErrors = File.Exists(Path.Join(Notes, PassesErrorsNote)),
            }
            : null;

    public DrbdMetadata MetadataOf(DiskReplica copy) => new(module, minor, copy);

    /// <summary>Whether the connection was configured for a copy that has been replaced since.</summary>
    public bool HasOtherPeer(DiskReplica own, DiskReplica peer) =>
        ReadNote("endpoints") is { } endpoints && endpoints != Endpoints(own, peer);

    public async Task AttachAsync(DiskRecord disk, DiskReplica copy, CancellationToken stop)
    {
        await module.LoadAsync(stop);
        module.SetHelper();
        await MetadataOf(copy).PrepareAsync(stop);
        Directory.CreateDirectory(Notes);
        WriteNote("copy", copy.Id);
        await SetupAsync(["new-resource", Resource, "--on-no-data-accessible=io-error"], stop);
        await SetupAsync(["new-minor", Resource, Minor, "0"], stop);
        Directory.CreateDirectory(DiskRecords.DevicePrefix);
        File.Delete(DiskRecords.DevicePrefix + disk.Name);
        File.CreateSymbolicLink(DiskRecords.DevicePrefix + disk.Name, DevicePath);
        string[] metadata = copy.Metadata is null ? [copy.Device, "internal"] : [copy.Metadata, "flexible"];
        await module.RunWithoutLimitAsync(
            ["drbdsetup", "attach", Minor, copy.Device, .. metadata, .. DiskOptions, RateOf(disk)],
            stop
        );
        WriteNote("rate", RateOf(disk));
        await SaveSizeAsync(stop);
    }

    /// <summary>Applies a changed rate, and this build's settings to a device that an earlier one configured.</summary>
    public async Task ConfigureAsync(DiskRecord disk, DrbdState drbd, CancellationToken stop)
    {
        if (ReadNote("rate") == RateOf(disk))
            return;
        await SetupAsync(["disk-options", Minor, RateOf(disk)], stop);
        if (drbd.Link != DrbdLink.StandAlone && ReadNote("endpoints") is { } endpoints)
            await SetupAsync(["net-options", .. endpoints.Split(' '), .. WriteTimeout], stop);
        WriteNote("rate", RateOf(disk));
    }

    public Task ConnectAsync(ReplicaFacts facts, string secret, bool discard, CancellationToken stop)
    {
        var (own, peer) = (facts.Own, facts.Peer);

        // Both nodes must agree on checksums, and a release that knows no evidence does not set them.
        string[] checksums = facts.Disk.HasEvidence ? ["--csums-alg=sha256"] : [];
        File.Delete(Path.Join(Notes, "peer-outdated")); // An agent that was killed during a promotion leaves it.
        WriteNote("endpoints", Endpoints(own, peer));
        string[] connect =
        [
            "connect",
            Resource,
            .. Endpoints(own, peer).Split(' '),
            .. NetOptions,
            .. checksums,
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

        if (Read() is { PassesErrors: true, Disk: not DrbdDisk.Diskless })
            await DetachOnErrorsAsync(stop);
    }

    public Task PassErrorsAsync(long logPosition, CancellationToken stop)
    {
        WriteNote(PassesErrorsNote, logPosition.ToString(CultureInfo.InvariantCulture));
        return SetupAsync(["disk-options", Minor, "--on-io-error=pass_on"], stop);
    }

    public async Task DetachOnErrorsAsync(CancellationToken stop)
    {
        await SetupAsync(["disk-options", Minor, "--on-io-error=detach"], stop);
        File.Delete(Path.Join(Notes, PassesErrorsNote));
    }

    public Task HoldResyncAsync(bool hold, CancellationToken stop) =>
        SetupAsync([hold ? "pause-sync" : "resume-sync", Minor], stop);

    public Task DetachAsync(CancellationToken stop) => SetupAsync(["detach", Minor, "--force"], stop);

    /// <summary>Starts a generation in which no block differs from the previous one.</summary>
    public Task ClearBitmapAsync(CancellationToken stop) =>
        module.RunWithoutLimitAsync(["drbdsetup", "new-current-uuid", Minor, "--clear-bitmap"], stop);

    /// <param name="step">Unless it is a plain promotion, the store has recorded the peer as outdated.</param>
    /// <param name="run">Runs the command.</param>
    public async Task PromoteAsync(DrbdStep step, Func<string[], Task> run)
    {
        try
        {
            if (step != DrbdStep.Promote)
            {
                module.SetHelper();
                WriteNote("peer-outdated", "");
            }

            string[] options = step == DrbdStep.PromoteForced ? ["--force"] : [];
            await run(["drbdsetup", "primary", Minor, .. options]);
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

    public Task VerifyAsync(long start, long end, CancellationToken stop) =>
        SetupAsync(["verify", Minor, Option("start", start / SectorBytes), Option("stop", end / SectorBytes)], stop);

    /// <summary>Ends the comparison that this node has started, by moving its last sector.</summary>
    public Task StopVerifyAsync(CancellationToken stop) => SetupAsync(["verify", Minor, "--stop=1"], stop);

    public Task ResizeAsync(CancellationToken stop) =>
        module.RunWithoutLimitAsync(["drbdsetup", "resize", Minor], stop);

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

    private static string Option(string name, long value) =>
        string.Create(CultureInfo.InvariantCulture, $"--{name}={value}");

    private static string RateOf(DiskRecord disk) => Option("c-max-rate", (disk.ResyncRate ?? DefaultRate) >> 10);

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
}
