using Holdfast.Contracts.Nodes;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether the disk beneath the store keeps up, and has room. Every commit waits for two of its flushes: the leader's and one follower's go on beside each other.</summary>
internal sealed class DiskCheck : ICheck
{
    private const string Name = "disk";
    private const int Writes = 40;
    private const int BlockBytes = 4096;
    private const long LeastFree = 256L << 20;
    private const long LittleFree = EtcdUpkeep.QuotaBytes;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        List<Finding> findings = [Room(context)];
        var path = Path.Combine(context.StateDirectory, $".doctor-{Guid.NewGuid():n}");
        List<TimeSpan> flushes = [];
        try
        {
            await using var file = new FileStream(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0, Options = FileOptions.DeleteOnClose });
            var block = new byte[BlockBytes];
            for (var i = 0; i < Writes; i++)
            {
                var begun = context.Time.GetTimestamp();
                await file.WriteAsync(block, cancellationToken);
                file.Flush(flushToDisk: true);
                flushes.Add(context.Time.GetElapsedTime(begun));
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [.. findings, context.Problem(Name, $"{context.StateDirectory} cannot be written: {exception.Message}", "Fix the file system. This node's copy of the cluster store needs it.")];
        }

        flushes.Sort();
        var (usual, slow, worst) = (flushes[flushes.Count / 2], flushes[flushes.Count * 9 / 10], flushes[^1]);
        var figures = $"A 4 KiB fsync in {context.StateDirectory} takes {usual.TotalMilliseconds:0.0} ms (median), {slow.TotalMilliseconds:0.0} ms (90th percentile), {worst.TotalMilliseconds:0.0} ms (maximum)";
        var allowed = context.Profile.CommitTime;
        findings.Add(slow > allowed ? context.Problem(Name, $"{figures}; profile {context.Profile.Name} allows {allowed.TotalMilliseconds:0} ms for a whole commit.", "Put the state directory on a faster, dedicated disk, or use a slower timing profile.")
            : slow > allowed / 2 ? context.Warning(Name, $"{figures}; that is most of the {allowed.TotalMilliseconds:0} ms that profile {context.Profile.Name} allows for a commit.", "Put the state directory on a faster, dedicated disk.")
            : context.Ok(Name, $"{figures}."));
        return findings;
    }

    private static Finding Room(CheckContext context)
    {
        var free = new DriveInfo(context.StateDirectory).AvailableFreeSpace;
        var figures = $"{context.StateDirectory} has {free >> 20} MiB free";
        return free < LeastFree ? context.Problem(Name, $"{figures}: the cluster store stops on this node if the disk fills up.", "Free up disk space.")
            : free < LittleFree ? context.Warning(Name, $"{figures}; the cluster store can grow to {EtcdUpkeep.QuotaBytes >> 30} GiB.", "Free up disk space.")
            : context.Ok(Name, $"{figures}.");
    }
}
