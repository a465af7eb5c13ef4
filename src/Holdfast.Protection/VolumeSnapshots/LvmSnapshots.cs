using System.Globalization;
using System.Text.Json;
using Holdfast.Protection.Native;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Snapshots of logical volumes, through LVM's own tools.</summary>
public static class LvmSnapshots
{
    private static readonly string[] Query = ["--reportformat", "json", "-o", "vg_name,lv_name,segtype,pool_lv"];

    /// <summary>Whether a device is a logical volume, by what the kernel's device-mapper calls it.</summary>
    public static bool IsLogicalVolume(string device)
    {
        var stat = VolumeCalls.Stat(device);
        var uuid = string.Create(CultureInfo.InvariantCulture, $"/sys/dev/block/{stat.DeviceNumberMajor}:{stat.DeviceNumberMinor}/dm/uuid");
        return File.Exists(uuid) && File.ReadAllText(uuid).StartsWith("LVM-", StringComparison.Ordinal);
    }

    /// <summary>Whether anybody has a logical volume open.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c>, <c>tool.failed</c>.</exception>
    public static async Task<bool> IsOpenAsync(string device, CancellationToken cancellationToken) =>
        (await Tool.RunAsync("lvs", ["--noheadings", "--options", "lv_device_open", device], cancellationToken)).Trim().Length > 0;

    /// <summary>Takes one of a logical volume. A thick one has room for a fifth of the volume to be overwritten meanwhile; LVM drops it when that is used up, and reading then fails.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c>, <c>tool.failed</c>, <c>snapshot.unavailable</c>.</exception>
    public static async Task<VolumeSnapshot> TakeAsync(string device, SnapshotName name, TimeSpan deadline, TimeProvider time, CancellationToken cancellationToken) =>
        await TakeAsync(await FindWithRoomAsync(device, cancellationToken), name, deadline, time, cancellationToken);

    /// <exception cref="HoldfastException">Also <see cref="ThinPool.FullCode"/>.</exception>
    internal static async Task<LogicalVolume> FindWithRoomAsync(string device, CancellationToken cancellationToken)
    {
        var volume = await FindAsync(device, cancellationToken);
        await (volume.FindPool()?.RequireRoomAsync(cancellationToken) ?? Task.CompletedTask);
        return volume;
    }

    internal static async Task<LogicalVolume> FindAsync(string device, CancellationToken cancellationToken) =>
        LogicalVolume.Parse(await Tool.RunAsync("lvs", [.. Query, device], cancellationToken))
            ?? throw new HoldfastException(ErrorKind.Conflict, "snapshot.unavailable", $"'{device}' is not a logical volume.");

    internal static async Task<VolumeSnapshot> TakeAsync(
        LogicalVolume volume, SnapshotName name, TimeSpan deadline, TimeProvider time,
        CancellationToken cancellationToken, bool isWritable = false)
    {
        var lvmName = NameOf(name);
        string[] room = volume.IsThin ? ["--setactivationskip", "n"] : ["--extents", "20%ORIGIN"];
        string[] options = ["--snapshot", "--permission", isWritable ? "rw" : "r", "--name", lvmName, .. room];
        await Tool.RunAsync("lvcreate", [.. options, $"{volume.Group}/{volume.Name}"], cancellationToken);
        return new(
            SnapshotKind.Lvm, $"/dev/{volume.Group}/{lvmName}", deadline,
            () => Tool.RunAsync("lvremove", ["--force", $"{volume.Group}/{lvmName}"], CancellationToken.None), time)
        {
            Pool = volume.FindPool(),
        };
    }

    /// <summary>Removes what earlier runs of the job left in any volume group; what was removed.</summary>
    public static async Task<IReadOnlyList<string>> ReapAsync(string job, string run, CancellationToken cancellationToken)
    {
        var volumes = LogicalVolume.ParseAll(await Tool.RunAsync("lvs", Query, cancellationToken));
        var leftOver = SnapshotName.LeftOver(volumes.Select(volume => NameFrom(volume.Name)), job, run, new HashSet<string>());
        foreach (var volume in volumes.Where(volume => leftOver.Contains(NameFrom(volume.Name)))) await Tool.RunAsync("lvremove", ["--force", $"{volume.Group}/{volume.Name}"], cancellationToken);
        return leftOver;
    }

    // LVM's names have letters, digits and +_.- only, so the escapes of a name are written with '+'. They do not begin with a dot there.
    internal static string NameOf(SnapshotName name) => name.ToString()[1..].Replace("~", "+7E", StringComparison.Ordinal).Replace('%', '+');

    internal static string NameFrom(string lvmName) => "." + lvmName.Replace("+7E", "~", StringComparison.Ordinal).Replace('+', '%');

    /// <summary>A line of <c>lvs</c>.</summary>
    internal sealed record LogicalVolume(string Group, string Name, bool IsThin)
    {
        public string? Pool { get; init; }

        public ThinPool? FindPool() => Pool is null ? null : ThinPool.OfLvm($"{Group}/{Pool}");

        public static LogicalVolume? Parse(string json) => ParseAll(json) is [var only] ? only : null;

        public static IReadOnlyList<LogicalVolume> ParseAll(string json)
        {
            using var document = JsonDocument.Parse(json);
            return [.. from report in document.RootElement.GetProperty("report").EnumerateArray()
                from volume in report.GetProperty("lv").EnumerateArray()
                let isThin = volume.GetProperty("segtype").ValueEquals("thin")
                select new LogicalVolume(
                    volume.GetProperty("vg_name").GetString()!, volume.GetProperty("lv_name").GetString()!, isThin)
                {
                    Pool = isThin && volume.TryGetProperty("pool_lv", out var pool) ? pool.GetString() : null,
                }];
        }
    }
}
