using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Iscsi;
using Holdfast.Blocks.Scsi;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Workers.Recoveries;

/// <summary>Serves the snapshots of a recovery, and then the image files at some paths, as iSCSI disks.</summary>
internal sealed class IscsiRecovery(
    RecoverySession session,
    IscsiOptions options,
    List<string> paths,
    bool writeThrough
)
{
    public async Task ServeAsync(ImageOptions format, Action<RecoveryStatus> ready, CancellationToken cancellationToken)
    {
        List<IBlockDevice> images = [];
        try
        {
            foreach (var path in paths)
                images.Add(FileBlockDevice.Open(path, session.Problems, session.Context.Time));
            ImageList.Ensure(session.State.DataPath, paths);
            await using var disks = await RecoveryDisks.OpenAsync(session, format, cancellationToken);
            var target = new ScsiTarget(
                [.. disks.Disks, .. images],
                new(session.State.Record!.Id, session.State.DataPath, session.Problems) { WriteThrough = writeThrough }
            );
            disks.IsInUse = () => target.IsInUse;
            await using (var server = new IscsiServer(target, options, session.Context.Time, session.Context.Warn))
            {
                var url = $"iscsi://{server.Portals[0]}/{options.TargetName}";
                var status = session.Serve(
                    one => Describe(disks.Describe(one), url, paths) with { Initiators = target.ListInitiators() },
                    disks.HandleAsync
                );

                // From now on the state outlives a failure, and a discard must free the space.
                if (disks.StandIn is { } standIn)
                    File.Delete(standIn.BuiltDisk);
                ready(status);
                await disks.WaitAsync(session.Stopping);
            }

            await FlushAsync(images);
        }
        finally
        {
            foreach (var image in images)
                await image.DisposeAsync();
        }
    }

    private static RecoveryStatus Describe(RecoveryStatus status, string url, List<string> images)
    {
        var first = status.Snapshots.Count;
        var disks = images.Select((path, index) => new RecoveryDiskStatus(first + index, path, HasOverlay: false));
        return status with { Location = url, Disks = [.. status.Disks!, .. disks] };
    }

    private static async Task FlushAsync(List<IBlockDevice> images)
    {
        try
        {
            await Task.WhenAll(images.Select(image => image.FlushAsync(default).AsTask()));
        }
        catch (BlockDeviceException error)
        {
            const string Hint = "Writes since the last successful flush may be lost. Check the image's disk.";
            throw new HoldfastException(ErrorKind.Unavailable, "image.io-error", error.Message, Hint, error);
        }
    }
}
