using System.ComponentModel;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Disks;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Creates the file system that a file snapshot is restored into.</summary>
internal static class FileSystems
{
    public static IReadOnlyList<string> Types { get; } = ["ext2", "ext3", "ext4", "xfs", "btrfs"];

    // ext's -D uses direct I/O, as the others always do, so that a killed process leaves no writes in the page cache.
    public static string[] ArgumentsOf(WriteBackOrder order, IEnumerable<string> tuning) =>
        [
            "-q",
            .. order.FileSystem is "xfs" or "btrfs" ? (string[])["-f"] : ["-F", "-D"],
            .. order.Uuid is not { } uuid ? []
            : order.FileSystem == "xfs" ? ["-m", $"uuid={uuid}"]
            : (string[])["-U", uuid],
            .. order.Label is { } label ? (string[])["-L", label] : [],
            .. tuning,
            order.Device,
        ];

    /// <summary>Checks the programs, and has mkfs check the disk without writing, which mkfs.btrfs cannot do.</summary>
    /// <exception cref="HoldfastException">Code <c>recover.mkfs-failed</c>.</exception>
    public static async Task RehearseAsync(
        WriteBackOrder order,
        IEnumerable<string> tuning,
        FileSystemFeatures features,
        CancellationToken cancellationToken
    )
    {
        var type = order.FileSystem!;
        RequireProgram($"mkfs.{type}");
        if (features.Subvolume is not null || features.Quotas.Count > 0)
            RequireProgram(type == "btrfs" ? "btrfs" : "tune2fs");
        string[] options = [.. tuning, .. features.Arguments, type == "xfs" ? "-N" : "-n"];
        if (type != "btrfs")
            await RunAsync($"mkfs.{type}", ArgumentsOf(order, options), order, cancellationToken);
    }

    /// <param name="tuning">More options for mkfs, from a <see cref="FileSystemFit"/>.</param>
    /// <param name="features">From <see cref="MountNeeds"/>.</param>
    /// <param name="fill">Writes the files. It runs before quotas are on, which a kernel need not support.</param>
    /// <exception cref="HoldfastException">Code <c>recover.mkfs-failed</c>.</exception>
    public static async Task CreateAsync(
        WriteBackOrder order,
        IEnumerable<string> tuning,
        FileSystemFeatures features,
        Func<Task>? fill,
        CancellationToken cancellationToken
    )
    {
        // mkfs.btrfs refuses a UUID that any device has, even the one that it is to format.
        if (order.FileSystem == "btrfs")
            await RunAsync("wipefs", ["--all", "--quiet", order.Device], order, cancellationToken);
        var arguments = ArgumentsOf(order, [.. tuning, .. features.Arguments]);
        await RunAsync($"mkfs.{order.FileSystem}", arguments, order, cancellationToken);
        if (features.Subvolume is { } subvolume)
            await CreateSubvolumeAsync(order, subvolume, cancellationToken);
        if (fill is not null)
            await fill();
        if (features.Quotas.Count > 0)
            await RunAsync(
                "tune2fs",
                ["-Q", string.Join(',', features.Quotas), order.Device],
                order,
                cancellationToken
            );
    }

    // It is also the default, so that every mount gets it, with or without the option.
    private static async Task CreateSubvolumeAsync(WriteBackOrder order, string name, CancellationToken stop)
    {
        try
        {
            using var loop =
                DiskSource.Parse(order.Device) is DiskSource.Image
                    ? LoopDevice.Attach(order.Device, 0, order.DeviceBytes)
                    : null;
            using var mount = DetachedMount.Create("btrfs", [$"source={loop?.Path ?? order.Device}"], readOnly: false);
            var path = Path.Join(mount.Path, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await RunAsync("btrfs", ["subvolume", "create", path], order, stop);
            await RunAsync("btrfs", ["subvolume", "set-default", path], order, stop);
            await RunAsync("btrfs", ["filesystem", "sync", path], order, stop);
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            throw Failed($"The subvolume {name} cannot be created on {order.Device}: {error.Message}");
        }
    }

    private static async Task RunAsync(string program, string[] arguments, WriteBackOrder order, CancellationToken stop)
    {
        try
        {
            var result = await ProcessRunner.RunAsync(new(RequireProgram(program), arguments), stop);
            if (result.ExitCode != 0)
                throw Failed($"{program} failed on {order.Device}: {result.Errors.Trim()}");
        }
        catch (Win32Exception error)
        {
            throw Failed($"{program} cannot be started: {error.Message}");
        }
    }

    private static string RequireProgram(string name) =>
        ProcessSpec.SystemPath.Split(':').Select(directory => $"{directory}/{name}").FirstOrDefault(File.Exists)
        ?? throw Failed($"{name} is not installed.");

    private static HoldfastException Failed(string message) => new(ErrorKind.Conflict, "recover.mkfs-failed", message);
}
