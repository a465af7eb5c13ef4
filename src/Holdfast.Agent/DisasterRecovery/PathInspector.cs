using System.Runtime.InteropServices;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.DisasterRecovery;

/// <summary>Reads the metadata of paths on this node. It opens none, so it takes no lock.</summary>
internal static class PathInspector
{
    private const int MostPaths = 200;
    private const int BytesPerBlock = 512;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);

    /// <exception cref="HoldfastException">Codes <c>request.invalid</c>, <c>directory.unreadable</c>.</exception>
    public static async Task<PathInspection> InspectAsync(
        InspectPathsRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (
            request.Paths is not { Count: <= MostPaths } paths
            || paths.Any(path => path is not ['/', ..] || path.Contains('\0', StringComparison.Ordinal))
        )
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"paths: must list at most {MostPaths} absolute paths.",
                "Use 'holdfast recover volume'."
            );
        try
        {
            // Storage can hang.
            var reading = Task.Run(() => paths.Select(Inspect).ToList(), cancellationToken);
            return new(await reading.WaitAsync(TimeLimit, time, cancellationToken));
        }
        catch (TimeoutException)
        {
            throw Unreadable(paths[0], $"its storage did not answer within {Durations.Format(TimeLimit)}");
        }
    }

    private static PathFacts Inspect(string path)
    {
        var mount = MountTable.Read().Select(one => one.Target).Where(top => RoleDisks.IsWithin(path, top));
        var top = mount.MaxBy(target => target.Length) ?? "/";
        var facts = new PathFacts(path, PathKind.Missing)
        {
            MountPoint = top,
            FreeBytes = new DriveInfo(top) is { IsReady: true, TotalSize: > 0 } drive ? drive.AvailableFreeSpace : null,
        };
        if (LibC.statx(LibC.AtCurrentDirectory, path, LibC.AtNoFollow, LibC.BasicStats, out var status) != 0)
            return Marshal.GetLastPInvokeError() == Errno.NoSuchFile
                ? facts
                : throw Unreadable(path, Marshal.GetLastPInvokeErrorMessage());
        return facts with
        {
            Kind = (status.Mode & 0xF000) switch
            {
                0x8000 => PathKind.File, // S_IFREG
                0x4000 => PathKind.Directory, // S_IFDIR
                _ => PathKind.Other,
            },
            Bytes = (long)status.Size,
            AllocatedBytes = (long)status.Blocks * BytesPerBlock,
            Modified = DateTimeOffset.UnixEpoch.AddTicks(
                status.Modified.TotalNanoseconds / TimeSpan.NanosecondsPerTick
            ),
        };
    }

    private static HoldfastException Unreadable(string path, string cause) =>
        new(ErrorKind.Conflict, "directory.unreadable", $"{path} cannot be inspected: {cause}.", "Check its storage.");
}
