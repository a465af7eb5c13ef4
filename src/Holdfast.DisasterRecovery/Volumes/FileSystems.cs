using System.ComponentModel;
using Holdfast.Cluster.Roles;
using Holdfast.Linux.Processes;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Creates the file system that a file snapshot is restored into.</summary>
internal static class FileSystems
{
    public static IReadOnlyList<string> Types { get; } = ["ext2", "ext3", "ext4", "xfs", "btrfs"];

    /// <exception cref="HoldfastException">Code <c>recover.mkfs-failed</c>.</exception>
    public static string RequireProgram(string type) =>
        ProcessSpec.SystemPath.Split(':').Select(directory => $"{directory}/mkfs.{type}").FirstOrDefault(File.Exists)
        ?? throw Failed($"mkfs.{type} is not installed.");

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

    public static Task CreateAsync(WriteBackOrder order, CancellationToken cancellationToken) =>
        CreateAsync(order, [], cancellationToken);

    /// <summary>Has mkfs check its arguments and the disk's size without writing. mkfs.btrfs has no such mode.</summary>
    public static async Task RehearseAsync(
        WriteBackOrder order,
        IEnumerable<string> tuning,
        CancellationToken cancellationToken
    )
    {
        RequireProgram(order.FileSystem!);
        if (order.FileSystem != "btrfs")
            await CreateAsync(order, [.. tuning, order.FileSystem == "xfs" ? "-N" : "-n"], cancellationToken);
    }

    /// <param name="tuning">More options for mkfs, from a <see cref="FileSystemFit"/>.</param>
    public static async Task CreateAsync(
        WriteBackOrder order,
        IEnumerable<string> tuning,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var result = await ProcessRunner.RunAsync(
                new(RequireProgram(order.FileSystem!), ArgumentsOf(order, tuning)),
                cancellationToken
            );
            if (result.ExitCode != 0)
                throw Failed($"mkfs.{order.FileSystem} failed on {order.Device}: {result.Errors.Trim()}");
        }
        catch (Win32Exception error)
        {
            throw Failed($"mkfs.{order.FileSystem} cannot be started: {error.Message}");
        }
    }

    private static HoldfastException Failed(string message) => new(ErrorKind.Conflict, "recover.mkfs-failed", message);
}
