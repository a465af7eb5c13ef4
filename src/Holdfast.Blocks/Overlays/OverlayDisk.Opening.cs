using System.Text.Json.Nodes;
using Holdfast.Blocks.Devices;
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

    private DiskRecord NewRecord => new(DiskRecord.NewestVersion, _tree.ToString());

    /// <summary>Creates or reopens a disk in a directory that the caller has locked.</summary>
    /// <exception cref="HoldfastException"><c>image.not-one</c>, <c>overlay.*</c> or <c>qemu.*</c>.</exception>
    public static async Task<OverlayDisk> OpenAsync(
        IBlobSource source,
        Snapshot snapshot,
        OverlayFiles files,
        ProblemLog problems,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var image = snapshot.Facts.IsMachine
            ? null
            : await ImageDevice.FindImageAsync(source, snapshot, cancellationToken);
        var length = image is null
            ? await BuildBaseAsync(source, snapshot, files, time, cancellationToken)
            : ImageDevice.PaddedLength(image);
        if (length > ChangeBitmap.MaxLength)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "overlay.too-large",
                $"The image in snapshot {snapshot.ShortId} is larger than 64 TiB, the limit of an overlay.",
                "Use 'holdfast mount' or 'holdfast restore'."
            );
        }

        var disk = new OverlayDisk(image, image?.Tree ?? snapshot.Tree, length, files, problems, time);
        try
        {
            await disk.StartAsync(source, cancellationToken);
            return disk;
        }
        catch (Exception error)
        {
            await disk.DisposeAsync();
            if (error is IOException or UnauthorizedAccessException)
                throw Unwritable(files.Directory, error);
            throw;
        }
    }

    /// <summary>Creates a disk that is deleted on dispose, and deletes those that killed processes left.</summary>
    public static async Task<OverlayDisk> OpenTemporaryAsync(
        IBlobSource source,
        Snapshot snapshot,
        string parentDirectory,
        ProblemLog problems,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var directory = CreateTemporaryDirectory(Path.GetFullPath(parentDirectory));
        try
        {
            var disk = await OpenAsync(source, snapshot, new(directory.Path, 0), problems, time, cancellationToken);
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

    private async Task StartAsync(IBlobSource source, CancellationToken cancellationToken)
    {
        _sockets = SocketDirectory.Create();
        _daemon = await StorageDaemon.StartAsync(_sockets.PathOf("daemon"), _time, cancellationToken);
        File.Delete(_files.BackupScratch);
        _node = ReadRecord(_files.Moved) is { } moved ? await OpenMovedAsync(moved) : await OpenOverlayAsync(source);
        _client = await _daemon.ExportAsync(_node, writable: true);
        _server = new(_sockets.PathOf("disk"), this);
        await RestartMirrorAsync();
        _monitoring = MonitorAsync();
    }

    private async Task<string> OpenOverlayAsync(IBlobSource source)
    {
        if (ReadRecord(_files.Created) is null)
        {
            if (!File.Exists(_files.Overlay))
                await _daemon.CreateQcow2Async(_files.Overlay, Length);
            OverlayFiles.Write(_files.Created, NewRecord);
        }
        else if (!File.Exists(_files.Overlay))
        {
            throw OverlayFiles.Damaged(_files.Overlay, "it is missing");
        }

        var baseNode = await _daemon.AddNodeAsync(DescribeBase(source));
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

    private JsonObject DescribeBase(IBlobSource source)
    {
        if (Image is null)
            return new()
            {
                ["driver"] = "file",
                ["filename"] = _files.Base,
                ["read-only"] = true,
            };
        _baseServer = new(_sockets.PathOf("base"), new ImageDevice(Image, source, ReportImageError));
        var server = new JsonObject { ["type"] = "unix", ["path"] = _baseServer.Path };
        return new()
        {
            ["driver"] = "nbd",
            ["server"] = server,
            ["read-only"] = true,
        };
    }

    private async Task<string> OpenMovedAsync(DiskRecord record)
    {
        try
        {
            _movedTo = MirrorTarget.OpenMoved(record, Length);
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
            { } other when other.Image != NewRecord.Image => throw OverlayFiles.Damaged(
                path,
                "it is for another image"
            ),
            { Target: null } when path != _files.Created => throw OverlayFiles.Damaged(path, "it names no target"),
            var record => record,
        };

    // An outage of the vault is left to the blob source, which also sees when it ends.
    private void ReportImageError(HoldfastException error)
    {
        if (VaultErrors.IsLoss(error))
            _problems.Report(new(error.Kind, "recovery.data-damaged", error.Message, error.Hint));
    }
}
