using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Mounts;
using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>An image whose file systems this host's kernel has mounted. See the README in this directory.</summary>
public sealed class HostMounts : IImageHelper
{
    private const string UnsupportedHint =
        "A host mount reads only ext2, ext3, ext4 and XFS. For others, install the package guestfish, "
        + "and do not use --host-mount.";

    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly ScratchImage _scratch;
    private readonly TimeProvider _time;
    private readonly ChildProcess _process;
    private readonly HelperClient _client;
    private readonly List<string> _partitions = [];
    private readonly List<Node> _leftOut = [];
    private FuseMount? _fuse;
    private MountedFileSystem? _attached;

    private HostMounts(IBlockDevice disk, TimeProvider time)
    {
        (_scratch, _time) = (new(disk), time);
        var spec = new ProcessSpec(Environment.ProcessPath!, [ImageHelper.Command, $"{ImageHelper.ProtocolVersion}"])
        {
            WorkingDirectory = "/",
        };
        _process = ChildProcess.Start(spec, inheritError: true);
        _client = new(_process.StandardInput.BaseStream, _process.StandardOutput.BaseStream);
    }

    /// <summary>Gets the mounted partitions, such as <c>p1</c>; none without a partition table.</summary>
    public IReadOnlyList<string> Partitions => _partitions;

    /// <summary>Gets the partitions that hold data and are not mounted.</summary>
    public IReadOnlyList<Node> LeftOut => _leftOut;

    HelperClient IImageHelper.Client => _client;

    /// <summary>Shows the file systems on a directory, whose path has no symbolic links.</summary>
    public async Task AttachAsync(string directory, bool allowOther, CancellationToken cancellationToken)
    {
        try
        {
            var mode = allowOther ? "0555" : "0500";
            await _client.SendAsync(new(HelperOperation.Attach, directory, Argument: mode), cancellationToken);
            _attached = ImageMounts.At(directory);
        }
        catch (HelperException error)
        {
            throw MountErrors.From(new($"{error.Message}.", "Choose another directory."));
        }
    }

    /// <summary>Waits until someone unmounts the directory.</summary>
    /// <exception cref="HoldfastException"><c>inside.helper-failed</c>.</exception>
    public async Task WaitForUnmountAsync(CancellationToken cancellationToken)
    {
        while (MountTable.Read().Contains(_attached))
        {
            if (_process.HasExited)
                throw HelperClient.Died();
            await Task.Delay(PollInterval, _time, cancellationToken);
        }
    }

    /// <exception cref="HoldfastException"><c>recovery.in-use</c>.</exception>
    public Task RequireUnusedAsync()
    {
        List<MountUser> users =
        [
            .. MountTable
                .Read()
                .Where(mount => _attached is not null && PathParts.IsIn(mount.Target, _attached.Target))
                .SelectMany(MountUsers.Find)
                .Distinct(),
        ];
        return users.Count == 0
            ? Task.CompletedTask
            : throw MountErrors.InUse(FuseMountException.InUse(_attached!.Target, MountUser.Describe(users)));
    }

    public async ValueTask DisposeAsync()
    {
        // The helper unmounts while the image is still served. If it is stuck in a read, the end of FUSE frees it.
        await _process.StandardInput.BaseStream.DisposeAsync();
        await _process.WaitForExitAsync(CancellationToken.None).CompletesWithinAsync(ExitLimit, _time);
        if (_fuse is not null)
            await _fuse.DisposeAsync();
        _process.Dispose();
        _client.Dispose();
        if (_attached is not null)
            DetachedMount.TryDetach(_attached);
        _scratch.Dispose();
    }

    /// <param name="only">The partition that is needed. If there is none of that name, all are mounted.</param>
    /// <exception cref="HoldfastException"><c>inside.*</c>, <c>mount.failed</c>, or an error of the vault.</exception>
    internal static async Task<HostMounts> OpenAsync(
        OpenedDisk disk,
        string? only,
        ProblemLog problems,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var volumes = await ImageVolume.FindAsync(ReadAsync, disk.Device.Length, disk.SectorSize);
        if (volumes.Find(volume => volume.Name == only) is { } named)
            volumes = [named];
        if (!volumes.Any(volume => volume.IsSupported))
            throw Unsupported(volumes);
        if (!Environment.IsPrivilegedProcess)
            throw OpenedImage.NeedsRoot();
        var opened = new HostMounts(disk.Device, time);
        try
        {
            await opened.ServeAsync(problems, disk.SectorSize, cancellationToken);
            await opened.MountAsync(volumes, cancellationToken);
            return opened;
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }

        async Task<byte[]> ReadAsync(long offset, int length)
        {
            var bytes = new byte[length];
            try
            {
                var count = (int)Math.Clamp(disk.Device.Length - offset, 0, length);
                await disk.Device.ReadAsync(offset, bytes.AsMemory(0, count), cancellationToken);
                return bytes;
            }
            catch (BlockDeviceException error) when (error.InnerException is HoldfastException cause)
            {
                throw cause;
            }
        }
    }

    private static HoldfastException Unsupported(List<ImageVolume> volumes) =>
        new(
            ErrorKind.Invalid,
            "inside.unsupported",
            string.Join(' ', volumes.Select(volume => $"{volume.Title} holds {volume.Content}.")),
            UnsupportedHint
        );

    private async Task ServeAsync(ProblemLog problems, int sectorSize, CancellationToken cancellationToken)
    {
        try
        {
            // Kernel threads do the I/O of a loop device, so access cannot be limited to the mounting process.
            var options = new FuseOptions("holdfast:image", error => MountErrors.Report(problems, error))
            {
                AllowOther = true,
            };
            _fuse = await FuseMount.MountDetachedAsync(_scratch, options);
        }
        catch (FuseMountException error)
        {
            throw MountErrors.From(error);
        }

        var file = $"{_fuse.Path}/{ScratchImage.FileName}";
        await _client.SendAsync(new(HelperOperation.Open, file, Length: sectorSize), cancellationToken);
    }

    private async Task MountAsync(List<ImageVolume> volumes, CancellationToken cancellationToken)
    {
        var remaining = volumes.Count(volume => volume.IsSupported);
        foreach (var volume in volumes.Where(one => !one.HasNoFiles))
        {
            var (name, offset, length, content) = volume;
            if (!volume.IsSupported)
            {
                _leftOut.Add(ImageNodes.ClosedVolume(name, $"holds {content}"));
                continue;
            }

            try
            {
                await _client.SendAsync(new(HelperOperation.Mount, name, offset, length, content), cancellationToken);
                if (name.Length > 0)
                    _partitions.Add(name);
            }
            catch (HelperException error)
            {
                _leftOut.Add(ImageNodes.ClosedVolume(name, $"cannot be mounted: {error.Message}"));
                if (--remaining > 0)
                    continue;
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "inside.unreadable",
                    $"{volume.Title} cannot be mounted: {error.Message}.",
                    "dmesg has the kernel's reason."
                );
            }
        }
    }
}
