using System.Buffers;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;

namespace Holdfast.Blocks.Overlays;

public sealed partial class OverlayDisk
{
    private volatile bool _isBackingUp;

    /// <summary>Gets the newest snapshot that was saved of this disk; null if there is none.</summary>
    public OverlaySnapshot? LastBackup { get; private set; }

    internal void RecordBackup(OverlaySnapshot backup)
    {
        LastBackup = backup;
        try
        {
            OverlayFiles.Write(_files.LastBackup, _record with { Backup = backup });
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The snapshot is saved. After a restart, an older one is named, which errs on the safe side.
        }
    }

    /// <summary>
    /// Runs a backup of the disk as it is at one instant, while writes continue. QEMU first copies what they overwrite
    /// to a scratch file (image fleecing). Only the changes are read, unless the disk has moved.
    /// </summary>
    /// <param name="mayKeep">Whether the original is still in the vault, so that its blobs need not be read.</param>
    /// <exception cref="HoldfastException"><c>overlay.busy</c> or <c>volume.unreadable</c>.</exception>
    internal async Task<ImageBackupResult> BackUpAsync(
        ImageBackup backup,
        bool mayKeep,
        CancellationToken cancellationToken
    )
    {
        ImageBackupResult? result = null;
        await ExclusivelyAsync(
            async () =>
            {
                RequireNoMirror();
                _isBackingUp = true;
                try
                {
                    await _daemon.CreateQcow2Async(_files.BackupScratch, Length);
                    result = await BackUpThroughScratchAsync(backup, mayKeep, cancellationToken);
                }
                finally
                {
                    _isBackingUp = false;
                    File.Delete(_files.BackupScratch);
                }
            },
            cancellationToken
        );
        return result!;
    }

    private async Task<ImageBackupResult> BackUpThroughScratchAsync(
        ImageBackup backup,
        bool mayKeep,
        CancellationToken token
    )
    {
        var node = await _daemon.AddQcow2Async(_files.BackupScratch, backingNode: _node);
        var (job, client) = (default(string), default(NbdClient));
        try
        {
            job = await _daemon.StartJobAsync(
                "blockdev-backup",
                new()
                {
                    ["device"] = _node,
                    ["target"] = node,
                    ["sync"] = "none",
                    ["auto-dismiss"] = false,
                }
            );

            // Taken after the instant, so it covers every write before it.
            var changed = _changes?.ToRanges();
            client = await _daemon.ExportAsync(node, writable: false);
            using var source = new FrozenSource(client, FindData(changed), _files.Disk, token);
            var result = await backup.RunAsync(
                new()
                {
                    Source = source,
                    Parent = mayKeep ? Image : null,
                    Layout = Image?.Layout,
                    Changed = changed,
                    Disk = new(ImageFormats.Raw, _record.SectorSize),
                },
                token
            );

            // Without the job, later writes would have shown through.
            return await _daemon.QueryJobAsync(job) is { Status: not "running" } ended
                ? throw FrozenSource.Unreadable(_files.Disk, ended.Error ?? $"its job is {ended.Status}")
                : result;
        }
        finally
        {
            if (client is not null)
            {
                await client.DisposeAsync();
                await _daemon.UnexportAsync(node);
            }

            if (job is not null)
                await _daemon.CancelJobAsync(job, force: true);
            await _daemon.RemoveNodeAsync(node);
        }
    }

    // A disk that was built from files is mostly holes.
    private RangeSet FindData(RangeSet? changed)
    {
        if (_base is not null || changed is null)
            return RangeSet.All(Length);
        using var built = VolumeSource.Open(_files.Base);
        return built.Data.Union(changed);
    }

    private sealed class FrozenSource(NbdClient client, RangeSet data, int disk, CancellationToken token) : IImageSource
    {
        public long Length => client.Length;

        public RangeSet Data => data;

        public static HoldfastException Unreadable(int disk, string cause) =>
            new(
                ErrorKind.Unavailable,
                "volume.unreadable",
                $"Disk {disk} cannot be read for the backup: {cause.TrimEnd('.')}.",
                "No snapshot was saved. Check the problems in 'holdfast recovery show'."
            );

        public void Read(long offset, Span<byte> buffer)
        {
            var copy = ArrayPool<byte>.Shared.Rent(buffer.Length);
            try
            {
                client.ReadAsync(offset, copy.AsMemory(0, buffer.Length), token).AsTask().GetAwaiter().GetResult();
                copy.AsSpan(0, buffer.Length).CopyTo(buffer);
            }
            catch (BlockDeviceException error)
            {
                throw Unreadable(disk, $"{error.Message} at byte {offset}");
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(copy);
            }
        }

        public void Dispose() { }
    }
}
