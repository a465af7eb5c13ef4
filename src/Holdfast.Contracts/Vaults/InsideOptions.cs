using System.Globalization;

namespace Holdfast.Contracts.Vaults;

/// <summary>How to open the file systems inside an image.</summary>
/// <param name="With">The snapshots of the guest's other disks.</param>
/// <param name="LuksKeyFiles">Files on the node that hold a LUKS passphrase or key.</param>
/// <param name="ImageFormat">raw, qcow2, vmdk, vhdx or vhd, if the backup recorded no format.</param>
/// <param name="SectorSize">512 or 4096, if the backup recorded no sector size.</param>
public sealed record InsideOptions(
    IReadOnlyList<string>? With = null,
    IReadOnlyList<string>? LuksKeyFiles = null,
    string? ImageFormat = null,
    int? SectorSize = null
)
{
    /// <summary>The record format whose nodes know these options, and the other keys for image formats.</summary>
    public const int SinceFormat = 3;

    /// <summary>Returns null if nothing is set, which is what an older node expects.</summary>
    public InsideOptions? OrNull() =>
        this is { With: null or [], LuksKeyFiles: null or [], ImageFormat: null, SectorSize: null } ? null : this;

    /// <summary>Returns the first invalid field and the reason, or null.</summary>
    public string? FindProblem() =>
        ImageFormat is not null && !ImageFormats.All.Contains(ImageFormat)
            ? $"imageFormat: must be one of {string.Join(", ", ImageFormats.All)}."
        : SectorSize is not (null or 512 or 4096) ? "sectorSize: must be 512 or 4096."
        : With?.Any(string.IsNullOrEmpty) == true ? "with: has an empty snapshot ID."
        : LuksKeyFiles?.Any(path => path is not ['/', ..] || path.Contains('\0')) == true
            ? "luksKeyFiles: must be absolute paths."
        : null;

    public IEnumerable<string> ToArguments() =>
        [
            .. (With ?? []).Select(snapshot => $"--with={snapshot}"),
            .. (LuksKeyFiles ?? []).Select(path => $"--luks-key-file={path}"),
            .. ImageFormat is null ? [] : (string[])[$"--image-format={ImageFormat}"],
            .. SectorSize is null
                ? []
                : (string[])[string.Create(CultureInfo.InvariantCulture, $"--sector-size={SectorSize}")],
        ];
}
