using System.Globalization;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Machines;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Qemu;
using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Exports;

/// <param name="Format">One of <see cref="ImageFormats.Exported"/>.</param>
/// <param name="Target">The absolute path of the file.</param>
public sealed record ExportRequest(string Format, string Target, bool Overwrite)
{
    public IProgress<ImageProgress>? Progress { get; init; }

    public ImageOptions Image { get; init; } = ImageOptions.Recorded;

    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>Gets whether the file is read back and compared before it replaces anything.</summary>
    public bool Verify { get; init; }

    /// <summary>Gets whether the file takes the owner and mode of the one that it replaces.</summary>
    public bool KeepsAccess { get; init; }

    /// <summary>Gets what runs when the file is complete, before it replaces anything.</summary>
    public Func<Task>? BeforePublish { get; init; }
}

/// <param name="PaddingBytes">The zeroes that were appended to fill the last sector.</param>
public sealed record ExportResult(long ImageBytes, long PaddingBytes, long AllocatedBytes);

/// <summary>Writes an image snapshot as a sparse virtual disk file, with qemu-img reading it over NBD.</summary>
public static class ImageExport
{
    private const string ProgressSuffix = "/100%)";

    /// <exception cref="HoldfastException"><c>export.*</c>, <c>image.*</c> or the vault's error.</exception>
    public static async Task<ExportResult> RunAsync(
        IBlobSource source,
        Snapshot snapshot,
        ExportRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var stored = await StoredDisk.FindAsync(source, snapshot, request.Image, request.Warn, cancellationToken);
        HoldfastException? readError = null;
        var (opened, sectorSize) = await stored.OpenWithSectorSizeAsync(
            error => readError ??= error,
            time,
            cancellationToken
        );
        await using var disk = opened;
        if (sectorSize != StoredDisk.SmallSector)
        {
            request.Warn(
                $"The disk has sectors of {sectorSize} bytes, which the exported file does not record. "
                    + "Attach it with that logical sector size, or its partitions will not be found."
            );
        }

        using var sockets = SocketDirectory.Create();
        await using var server = new NbdServer(sockets.PathOf("image"), disk);
        return await WriteAsync(request, stored.Length, disk.Length - stored.Length, async path =>
        {
            if (
                await ConvertAsync($"nbd:unix:{server.Path}", stored.Length, request, path, cancellationToken) is
                { } failure
            )
                throw readError ?? Failed(request, failure);
        });
    }

    /// <summary>Builds the machine's disk beside the target, and converts that.</summary>
    /// <exception cref="HoldfastException"><c>export.*</c>, or an error of <see cref="MachineDisk"/>.</exception>
    public static async Task<ExportResult> RunAsync(
        MachineDisk disk,
        ExportRequest request,
        CancellationToken cancellationToken
    )
    {
        await disk.ValidateAsync(cancellationToken);
        return await WriteAsync(request, disk.Length, padding: 0, async path =>
        {
            using var scratch = ScratchDirectory.CreateUnique(
                Path.GetDirectoryName(request.Target)!,
                ".holdfast-machine-disk-"
            );
            var raw = Path.Join(scratch.Path, "disk.raw");
            await disk.WriteAsync(raw, cancellationToken);
            if (await ConvertAsync(raw, disk.Length, request, path, cancellationToken) is { } error)
                throw Failed(request, error);
        });
    }

    /// <summary>Refuses a target that an export would refuse, and writes nothing.</summary>
    public static void ValidateTarget(string target, bool overwrite) => ExportFile.Validate(target, overwrite);

    private static async Task<ExportResult> WriteAsync(
        ExportRequest request,
        long length,
        long padding,
        Func<string, Task> convert
    )
    {
        CheckLimits(request, length);
        try
        {
            using var file = ExportFile.Create(request.Target, request.Overwrite);
            file.Prepare();
            await convert(file.PartialPath);
            var isRaw = request.Format == "raw";
            var allocated = file.Complete(isRaw ? length : null);
            await (request.BeforePublish?.Invoke() ?? Task.CompletedTask);
            file.Publish(request.KeepsAccess);
            return new(length, isRaw ? 0 : padding, allocated);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failed(request, error.Message);
        }
    }

    private static void CheckLimits(ExportRequest request, long length)
    {
        var (limit, text) = request.Format switch
        {
            ImageFormats.Vmdk or ImageFormats.StreamVmdk => (2040L << 30, "2040 GiB"),
            "vhdx" => (64L << 40, "64 TiB"),
            _ => (long.MaxValue, ""),
        };
        if (length > limit)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "export.too-large",
                $"The image has {length} bytes, but a {request.Format} file holds at most {text}.",
                "Choose raw or qcow2."
            );
        }

        if (
            request.Format is ImageFormats.Vmdk or ImageFormats.StreamVmdk
            && Path.GetFileName(request.Target).Any(one => one == '"' || char.IsControl(one))
        )
            throw ExportFile.Invalid(request.Target, "a VMDK's name cannot contain quotes or control characters");
    }

    /// <summary>Returns qemu-img's error, or null.</summary>
    private static async Task<string?> ConvertAsync(
        string input,
        long length,
        ExportRequest request,
        string path,
        CancellationToken cancellationToken
    )
    {
        var isStream = request.Format == ImageFormats.StreamVmdk;
        var driver = isStream ? ImageFormats.Vmdk : request.Format;
        // ESXi imports only this subformat, and expects a SCSI disk.
        string[] options = isStream ? ["-o", "subformat=streamOptimized,adapter_type=lsilogic"] : [];
        return await RunAsync(
            ["convert", "-p", "-f", "raw", "-O", driver, .. options, input, path],
            length,
            request,
            cancellationToken
        )
            ?? (
                request.Verify
                    ? await RunAsync(
                        ["compare", "-p", "-f", "raw", "-F", driver, input, path],
                        length,
                        request,
                        cancellationToken
                    )
                    : null
            );
    }

    private static async Task<string?> RunAsync(
        string[] arguments,
        long length,
        ExportRequest request,
        CancellationToken cancellationToken
    )
    {
        string? lastError = null;
        using var convert = QemuProgram.Image.Start(arguments);
        var reading = convert.ReadLinesAsync(OnLine);
        try
        {
            await convert.WaitForExitAsync(cancellationToken);
        }
        finally
        {
            convert.Kill();
            await reading;
        }

        return convert.ExitCode == 0 ? null : lastError ?? $"qemu-img exited with code {convert.ExitCode}";

        // Progress looks like "(12.34/100%)".
        void OnLine(string line)
        {
            line = line.Trim();
            if (
                line.EndsWith(ProgressSuffix, StringComparison.Ordinal)
                && double.TryParse(line[1..^ProgressSuffix.Length], CultureInfo.InvariantCulture, out var percent)
            )
                request.Progress?.Report(new((long)(percent / 100 * length), length));
            else if (line.Length > 0)
                lastError = line;
        }
    }

    private static HoldfastException Failed(ExportRequest request, string cause) =>
        new(
            ErrorKind.Unavailable,
            "export.failed",
            $"The export to {request.Target} failed: {cause.TrimEnd('.')}.",
            "Check the directory's permissions and free space, then export again."
        );
}
