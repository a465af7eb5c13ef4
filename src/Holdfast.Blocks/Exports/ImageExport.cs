using System.Globalization;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Machines;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.Qemu;
using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Exports;

/// <param name="Format">raw, qcow2, vhdx or vmdk.</param>
/// <param name="Target">The absolute path of the file.</param>
public sealed record ExportRequest(string Format, string Target, bool Overwrite)
{
    public IProgress<ImageProgress>? Progress { get; init; }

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
        CancellationToken cancellationToken
    )
    {
        var image = await ImageDevice.FindImageAsync(source, snapshot, cancellationToken);
        var padding = ImageDevice.PaddedLength(image) - image.Info.Length;
        return await WriteAsync(request, image.Info.Length, padding, path =>
            ConvertAsync(source, image, request, path, cancellationToken)
        );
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
            file.Publish();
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
            "vmdk" => (2040L << 30, "2040 GiB"),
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

        if (request.Format == "vmdk" && Path.GetFileName(request.Target).Any(one => one == '"' || char.IsControl(one)))
            throw ExportFile.Invalid(request.Target, "a VMDK's name cannot contain quotes or control characters");
    }

    private static async Task ConvertAsync(
        IBlobSource source,
        StoredImage image,
        ExportRequest request,
        string path,
        CancellationToken cancellationToken
    )
    {
        HoldfastException? vaultError = null;
        using var sockets = SocketDirectory.Create();
        await using var server = new NbdServer(
            sockets.PathOf("image"),
            new ImageDevice(image, source, error => vaultError ??= error)
        );
        if (
            await ConvertAsync($"nbd:unix:{server.Path}", image.Info.Length, request, path, cancellationToken) is
            { } failure
        )
            throw vaultError ?? Failed(request, failure);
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
        string? lastError = null;
        using var convert = QemuProgram.Image.Start(["convert", "-p", "-f", "raw", "-O", request.Format, input, path]);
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
