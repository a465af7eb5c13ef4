using Holdfast.Linux.Processes;
using Holdfast.Protection.Images;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Volumes;

/// <summary>Decides the format of an image to back up, and which backing files belong to it.</summary>
/// <remarks>A format comes from the user or from a name, never from content that a guest can write.</remarks>
internal sealed class ImageChain(VolumeSnapshotRequest request)
{
    private readonly List<(string Path, ImageDescription Description)> _files = [];
    private readonly Queue<string> _named = new(request.BackingFiles.Select(path => Path.GetFullPath(path)));

    /// <summary>Returns the image, then its backing files.</summary>
    /// <exception cref="HoldfastException"><c>image.wrong-format</c>, <c>image.incomplete</c>, <c>image.backing-file</c>.</exception>
    public async Task<IReadOnlyList<(string Path, ImageDescription Description)>> FindAsync()
    {
        await AddAsync(Path.GetFullPath(request.Path), request.Format);
        return _named.TryPeek(out var extra)
            ? throw Refused(
                $"'{_files[^1].Path}' has no backing file, so '{extra}' does not belong to it.",
                "Remove it."
            )
            : _files;
    }

    private static HoldfastException Refused(string message, string hint) =>
        new(ErrorKind.Conflict, "image.backing-file", $"{message} No snapshot was saved.", hint);

    private static bool IsOpenInQemu(string image, string backing) =>
        ProcessFiles.FindUsersOfFile(image).Any(id => IsQemu(id) && ProcessFiles.HasOpen(id, backing));

    private static bool IsQemu(int process) =>
        ProcessFiles.NameOf(process) is var name
        && (name == "kvm" || name.StartsWith("qemu", StringComparison.Ordinal));

    private async Task AddAsync(string path, string? statedFormat)
    {
        if (_files.Count > ImageDescription.MaxBackingFiles || _files.Exists(file => file.Path == path))
        {
            throw Refused(
                $"The backing files of '{_files[0].Path}' form a loop, or are more than {ImageDescription.MaxBackingFiles}.",
                "Merge them with qemu-img."
            );
        }

        using var source = VolumeSource.Open(path);
        var (format, header) = await IdentifyAsync(path, source, statedFormat);
        if (header?.Incomplete is { } reason)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "image.incomplete",
                $"'{path}' is not a whole disk: it {reason}. No snapshot was saved.",
                "Back up the file with the data, such as NAME-flat.vmdk, or merge the disk into one file. "
                    + "To store this file alone, set the image format to raw."
            );
        }

        if (header?.Undecodable is { } obstacle)
            request.OnWarning?.Invoke($"'{path}' {obstacle}. It can be restored, but not exported, served or opened.");
        var backing = header?.BackingName is { } name ? ChooseBackingFile(path, name) : null;
        // The sectors of a device that holds a container are not the guest's.
        var sectorSize =
            _files.Count > 0 ? null : request.SectorSize ?? (header is null ? VolumeSource.SectorSizeOf(path) : null);
        _files.Add((path, new(format, sectorSize, backing)));
        if (backing is not null)
            await AddAsync(backing, header!.BackingFormat);
    }

    private async Task<(string? Format, ContainerHeader? Header)> IdentifyAsync(
        string path,
        VolumeSource source,
        string? stated
    )
    {
        var format = stated ?? ImageFormats.FromName(path);
        if (format == ImageFormats.Raw)
            return (format, null);
        if (format is not null && await ContainerHeader.ReadAsync(format, ReadAsync, source.Length) is { } header)
            return (format, header);
        var guess = await ContainerHeader.GuessFormatAsync(ReadAsync, source.Length);
        if (stated is not null || (guess is not null && _files.Count > 0))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "image.wrong-format",
                stated is null
                    ? $"The format of the backing file '{path}' is not recorded. No snapshot was saved."
                    : $"'{path}' is not a {ByteText.ToPrintable(stated)} file. No snapshot was saved.",
                _files.Count > 0 ? "Record its format with 'qemu-img rebase -u -F'." : "Correct the image format."
            );
        }

        if (guess is not null)
        {
            request.OnWarning?.Invoke(
                $"'{path}' looks like a {guess} file, but its name does not say so. It is stored as a raw disk. "
                    + $"If it is a {guess} file, set --image-format {guess} (in a job, image-format)."
            );
        }
        else if (format is not null)
        {
            request.OnWarning?.Invoke($"'{path}' is not a {format} file. It is stored as a raw disk.");
        }

        return (null, null);

        Task<byte[]> ReadAsync(long offset, int length)
        {
            var bytes = new byte[length];
            source.Read(offset, bytes.AsSpan(0, (int)Math.Clamp(source.Length - offset, 0, length)));
            return Task.FromResult(bytes);
        }
    }

    // Whoever can write the header could otherwise put any file of this host into a backup.
    private string ChooseBackingFile(string image, string name)
    {
        var written = Path.Combine(Path.GetDirectoryName(image)!, name.Replace('\0', '?'));
        var (resolved, shown) = (BytePaths.Resolve(written), ByteText.ToPrintable(name));
        if (_named.TryDequeue(out var named))
        {
            if (resolved is null || resolved != BytePaths.Resolve(named))
                request.OnWarning?.Invoke(
                    $"'{image}' names the backing file '{shown}', but '{named}' is used, as given."
                );
            return named;
        }

        return resolved is not null && IsOpenInQemu(image, resolved)
            ? resolved
            : throw Refused(
                $"'{image}' needs the backing file '{shown}', which no running qemu has open with it.",
                "If that file belongs to the disk, name it with --backing-file (in a job, backing-files)."
            );
    }
}
