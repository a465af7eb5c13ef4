using System.Text.Json.Nodes;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Machines;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.State;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Overlays;

public sealed partial class OverlayDisk
{
    private const string TemporaryPrefix = "holdfast-overlay-";

    /// <summary>Creates or reopens a disk in a directory that the caller has locked.</summary>
    /// <exception cref="HoldfastException"><c>image.*</c>, <c>overlay.*</c> or <c>qemu.*</c>.</exception>
    public static async Task<OverlayDisk> OpenAsync(
        IBlobSource source,
        Snapshot snapshot,
        OverlayFiles files,
        ProblemLog problems,
        TimeProvider time,
        CancellationToken cancellationToken,
        ImageOptions? options = null,
        Action<string>? warn = null
    )
    {
        var disk =
            snapshot.Facts.IsMachine || files.HasBase
                ? new(
                    new(DiskRecord.NewestVersion, snapshot.Tree.ToString())
                    {
                        SectorSize = snapshot.Facts.IsMachine ? null : options?.SectorSize,
                    },
                    lower: null,
                    await BuildBaseAsync(source, snapshot, files, time, cancellationToken),
                    files,
                    problems,
                    time
                )
                : await OpenBaseAsync(options ?? ImageOptions.Recorded);
        try
        {
            if (disk.Length > ChangeBitmap.MaxLength)
            {
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "overlay.too-large",
                    $"The image in snapshot {snapshot.ShortId} is larger than 64 TiB, the limit of an overlay.",
                    "Use 'holdfast mount' or 'holdfast restore'."
                );
            }

            await disk.StartAsync(cancellationToken);
            return disk;
        }
        catch (Exception error)
        {
            await disk.DisposeAsync();
            if (error is IOException or UnauthorizedAccessException)
                throw Unwritable(files.Directory, error);
            throw;
        }

        async Task<OverlayDisk> OpenBaseAsync(ImageOptions given)
        {
            // An overlay keeps the view of the image that it was created with.
            if (OverlayFiles.Read(files.Created) is { } created)
            {
                given = new(
                    given.Format ?? created.Format ?? ImageFormats.Raw,
                    given.SectorSize ?? created.SectorSize ?? StoredDisk.SmallSector
                );
            }

            var stored = await StoredDisk.FindAsync(source, snapshot, given, warn ?? (_ => { }), cancellationToken);
            var (lower, sectorSize) = await stored.OpenWithSectorSizeAsync(
                error => ReportImageError(problems, error),
                time,
                cancellationToken
            );
            var record = new DiskRecord(DiskRecord.NewestVersion, stored.Identity)
            {
                Format = stored.IsContainer ? stored.Format : null,
                SectorSize = sectorSize == StoredDisk.SmallSector ? null : sectorSize,
            };
            return new(record, lower, lower.Length, files, problems, time)
            {
                Image = stored.IsContainer ? null : stored.Image,
            };
        }
    }

    /// <summary>Creates a disk that is deleted on dispose, and deletes those that killed processes left.</summary>
    public static async Task<OverlayDisk> OpenTemporaryAsync(
        IBlobSource source,
        Snapshot snapshot,
        string parentDirectory,
        ProblemLog problems,
        TimeProvider time,
        CancellationToken cancellationToken,
        ImageOptions? options = null,
        Action<string>? warn = null
    )
    {
        var directory = CreateTemporaryDirectory(Path.GetFullPath(parentDirectory));
        try
        {
            var disk = await OpenAsync(
                source,
                snapshot,
                new(directory.Path, 0),
                problems,
                time,
                cancellationToken,
                options,
                warn
            );
            disk._temporary = directory;
            return disk;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Returns the base's length. No two builds are equal, so one that has an overlay is never built again.</summary>
    private static async Task<long> BuildBaseAsync(
        IBlobSource source,
        Snapshot snapshot,
        OverlayFiles files,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var isAdopted = File.Exists(files.Base) && !File.Exists(MachineDiskRecord.PathOf(files.Base));
        if (isAdopted || File.Exists(files.Created) || File.Exists(files.Overlay))
        {
            return File.Exists(files.Base)
                ? new FileInfo(files.Base).Length
                : throw OverlayFiles.Damaged(files.Base, "it is missing");
        }

        var vault = source is PinnedBlobSource pinned ? pinned.Vault : (VaultRepository)source;
        var machine = await MachineSnapshot.OpenAsync(vault, snapshot, cancellationToken);
        return (await new MachineDisk(machine, time).WriteAsync(files.Base, cancellationToken)).Length;
    }

    private static ScratchDirectory CreateTemporaryDirectory(string parent)
    {
        try
        {
            Directory.CreateDirectory(parent);
            return ScratchDirectory.CreateUnique(parent, TemporaryPrefix);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(parent, error);
        }
    }

    private static HoldfastException Unwritable(string directory, Exception error) =>
        new(
            ErrorKind.Unavailable,
            "overlay.unwritable",
            $"The overlay directory {directory} cannot be used: {error.Message.TrimEnd('.')}.",
            "Check its permissions and free space.",
            error
        );

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        _sockets = SocketDirectory.Create();
        _daemon = await StorageDaemon.StartAsync(_sockets.PathOf("daemon"), _time, cancellationToken);
        File.Delete(_files.BackupScratch);
        _node = ReadRecord(_files.Moved) is { } moved ? await OpenMovedAsync(moved) : await OpenOverlayAsync();
        _client = await _daemon.ExportAsync(_node, writable: true);
        _server = new(_sockets.PathOf("disk"), new WaitingDisk(this, _time));
        LastBackup = _files.ReadLastBackup();
        await RestartMirrorAsync();
        _monitoring = MonitorAsync();
    }

    private async Task<string> OpenOverlayAsync()
    {
        if (ReadRecord(_files.Created) is null)
        {
            if (!File.Exists(_files.Overlay))
                await _daemon.CreateQcow2Async(_files.Overlay, Length);
            OverlayFiles.Write(_files.Created, _record);
        }
        else if (!File.Exists(_files.Overlay))
        {
            throw OverlayFiles.Damaged(_files.Overlay, "it is missing");
        }

        var baseNode = await _daemon.AddNodeAsync(DescribeBase());
        try
        {
            // Only once QEMU has the file's lock is it certain that a killed predecessor has stopped writing.
            var node = await _daemon.AddQcow2Async(_files.Overlay, baseNode);
            _changes = ChangeBitmap.ReadQcow2(_files.Overlay);
            return _changes.Length == Length ? node : throw new InvalidDataException("its size is not the image's");
        }
        catch (Exception error)
            when (error is InvalidDataException or HoldfastException { Code: "qemu.command-failed" })
        {
            throw OverlayFiles.Damaged(_files.Overlay, error.Message.TrimEnd('.'));
        }
    }

    private JsonObject DescribeBase()
    {
        if (_base is null)
            return new()
            {
                ["driver"] = "file",
                ["filename"] = _files.Base,
                ["read-only"] = true,
            };
        _baseServer = new(_sockets.PathOf("base"), _base);
        return StorageDaemon.NbdOptions(_baseServer.Path);
    }

    private async Task<string> OpenMovedAsync(DiskRecord record)
    {
        try
        {
            _movedTo = MirrorTarget.OpenMoved(record, Length);
            _equalsOverlay = File.Exists(_files.Unchanged);
            return await AddTargetNodeAsync(_movedTo);
        }
        catch (HoldfastException error)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "overlay.moved",
                $"Disk {_files.Disk} was moved to {record.Target}, and its overlay is out of date. {error.Message}",
                $"Make the target available. If you moved or copied it, correct the entries in {_files.Moved}.",
                error
            );
        }
    }

    private DiskRecord? ReadRecord(string path) =>
        OverlayFiles.Read(path) switch
        {
            { } other when other.Image != _record.Image => throw OverlayFiles.Damaged(
                path,
                "it is for another image, or for another image format"
            ),
            { Target: null } when path != _files.Created => throw OverlayFiles.Damaged(path, "it names no target"),
            var record => record,
        };

    // An outage of the vault is left to the blob source, which also sees when it ends.
    private static void ReportImageError(ProblemLog problems, HoldfastException error)
    {
        if (VaultErrors.IsLoss(error))
            problems.Report(new(error.Kind, "recovery.data-damaged", error.Message, error.Hint));
    }
}
