using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: export</c> writes an image snapshot as a virtual disk file.</summary>
/// <param name="Overwrite">Whether an existing file may be replaced.</param>
public sealed record ExportJob(JobVault Vault, string Snapshot, string Format, string Target, bool Overwrite)
    : VaultJob(Vault),
        IWritableJob
{
    public static IReadOnlyList<string> Formats => ImageFormats.Exported;

    public static JobKind<ExportJob> Kind { get; } =
        new(
            "export",
            [
                .. JobVault.Properties,
                SharedKeys.Snapshot,
                Text("format", "The format of the exported disk: raw, qcow2, vhdx, vmdk, or vmdk-stream for ESXi."),
                ImageKeys.Format,
                SharedKeys.Target,
                SharedKeys.Overwrite,
            ],
            Read
        )
        {
            SinceFormat = 2,
        };

    /// <summary>Gets the format of the image in the snapshot; null for what its backup recorded.</summary>
    public string? ImageFormat { get; init; }

    public override IEnumerable<string> DataPaths() => [Target];

    public override string? OverwrittenPath() => Overwrite ? Target : null;

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("snapshot", Snapshot)
            .Add("format", Format)
            .Add(ImageKeys.Format.Name, ImageFormat)
            .Add("target", Target)
            .Add("overwrite", Overwrite);

    private static ExportJob Read(JobOptionsReader reader)
    {
        reader.Require("format", "an export job needs the format of the file");
        var target = reader.RequiredPath("target", "an export job needs the file to create");
        if (target.Contains('\0', StringComparison.Ordinal) || target.EndsWith('/'))
            reader.Refuse("target", "must name a file.");
        return new(
            JobVault.Read(reader),
            reader.Required("snapshot", "an export job needs an image snapshot"),
            reader.Choice("format", Formats) ?? "",
            target,
            reader.Switch("overwrite")
        )
        {
            ImageFormat = ImageKeys.ReadFormat(reader),
        };
    }
}
