using Holdfast.Blocks.Mounts;
using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>An image whose file systems the kernel has mounted. See the README in this directory.</summary>
public sealed class OpenedImage : IAsyncDisposable
{
    private const string UnsupportedHint =
        "Only ext2, ext3, ext4 and XFS can be read. For others, use the raw image that 'holdfast mount' shows.";

    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly ScratchImage _scratch;
    private readonly TimeProvider _time;
    private FuseMount? _fuse;
    private MountedFileSystem? _attached;

    private OpenedImage(ImageReader reader, TimeProvider time) =>
        (_scratch, Helper, _time) = (new(reader), new(), time);

    /// <summary>Gets the mounted partitions, such as <c>p1</c>; none without a partition table.</summary>
    public IReadOnlyList<string> Partitions { get; private init; } = [];

    internal HelperClient Helper { get; }

    /// <summary>Opens the image for one command that has locked the vault.</summary>
    public static Task<OpenedImage> OpenAsync(
        VaultRepository vault,
        Snapshot snapshot,
        string path,
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var problems = new ProblemLog(time, warn);
        return OpenAsync(new(vault, problems), problems, snapshot, path, warn, time, cancellationToken);
    }

    /// <param name="path">What will be read. If it is in a partition, only that one is mounted.</param>
    /// <exception cref="HoldfastException"><c>inside.*</c>, <c>mount.failed</c>, or an error of the vault.</exception>
    public static async Task<OpenedImage> OpenAsync(
        PinnedBlobSource source,
        ProblemLog problems,
        Snapshot snapshot,
        string path,
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var image = await ImageSnapshot.FindAsync(source, snapshot, cancellationToken);
        var reader = new ImageReader(image ?? throw NotAnImage(snapshot), source);
        var volumes = await ImageVolume.FindAsync(ReadAsync, reader.Length);
        var first = path.TrimStart('/').Split('/')[0];
        if (volumes.Find(volume => volume.Name == first) is { } named)
            volumes = [named];
        if (!volumes.Any(volume => volume.IsSupported))
            throw Unsupported(volumes);
        if (!Environment.IsPrivilegedProcess)
            throw NeedsRoot();

        var opened = new OpenedImage(reader, time)
        {
            Partitions =
            [
                .. volumes.Where(one => one is { IsSupported: true, Name.Length: > 0 }).Select(one => one.Name),
            ],
        };
        try
        {
            await opened.ServeAsync(problems, cancellationToken);
            await opened.MountAsync(volumes, warn, cancellationToken);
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
            await reader.ReadAsync(offset, bytes, cancellationToken);
            return bytes;
        }
    }

    /// <summary>Shows the file systems on a directory, whose path has no symbolic links.</summary>
    public async Task AttachAsync(string directory, bool allowOther, CancellationToken cancellationToken)
    {
        try
        {
            var mode = allowOther ? "0555" : "0500";
            await Helper.SendAsync(new(HelperOperation.Attach, directory, Argument: mode), cancellationToken);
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
            if (Helper.Exited.IsCompleted)
                throw HelperClient.Died();
            await Task.Delay(PollInterval, _time, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // The helper unmounts while the image is still served. If it is stuck in a read, the end of FUSE frees it.
        Helper.RequestExit();
        await Task.WhenAny(Helper.Exited, Task.Delay(ExitLimit, _time));
        if (_fuse is not null)
            await _fuse.DisposeAsync();
        Helper.Dispose();
        if (_attached is not null)
            DetachedMount.TryDetach(_attached);
        _scratch.Dispose();
    }

    private async Task ServeAsync(ProblemLog problems, CancellationToken cancellationToken)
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

        await Helper.SendAsync(new(HelperOperation.Open, $"{_fuse.Path}/{ScratchImage.FileName}"), cancellationToken);
    }

    private async Task MountAsync(List<ImageVolume> volumes, Action<string> warn, CancellationToken cancellationToken)
    {
        foreach (var volume in volumes.Where(one => !one.IsSupported && one.Content != ImageVolume.Swap))
            warn($"{volume.Title} is left out: it holds {volume.Content}.");

        var supported = volumes.FindAll(volume => volume.IsSupported);
        foreach (var volume in supported)
        {
            var request = new HelperRequest(
                HelperOperation.Mount,
                volume.Name,
                volume.Offset,
                volume.Length,
                volume.Content
            );
            try
            {
                await Helper.SendAsync(request, cancellationToken);
            }
            catch (HelperException error)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "inside.unreadable",
                    $"{volume.Title} cannot be mounted: {error.Message}.",
                    "dmesg has the kernel's reason."
                        + (supported.Count > 1 ? " To read another partition alone, name it, as in SNAPSHOT:/p2." : "")
                );
            }
        }
    }

    private static HoldfastException NotAnImage(Snapshot snapshot) =>
        new(
            ErrorKind.Invalid,
            "inside.not-an-image",
            $"Snapshot {snapshot.ShortId} is not a volume image.",
            "Remove --inside, or choose a snapshot of an image."
        );

    private static HoldfastException NeedsRoot() =>
        new(
            ErrorKind.Invalid,
            "inside.needs-root",
            "Only root can mount the file systems inside an image.",
            "Run the command with sudo."
        );

    private static HoldfastException Unsupported(List<ImageVolume> volumes) =>
        new(
            ErrorKind.Invalid,
            "inside.unsupported",
            string.Join(' ', volumes.Select(volume => $"{volume.Title} holds {volume.Content}.")),
            UnsupportedHint
        );
}
