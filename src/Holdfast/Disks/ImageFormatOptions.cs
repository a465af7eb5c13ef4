using System.CommandLine;
using System.Globalization;
using Holdfast.Blocks.Disks;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Disks;

/// <summary><c>--image-format</c> and <c>--sector-size</c></summary>
internal sealed class ImageFormatOptions
{
    private readonly Option<string?> _format;
    private readonly Option<string?> _sectorSize;

    /// <param name="condition">What the options need, such as "With --inside: ".</param>
    public ImageFormatOptions(string condition = "", string formatDefault = "what the backup recorded")
    {
        _format = Arguments.Text(
            "--image-format",
            Sentence(condition, $"the image's format. Default: {formatDefault}."),
            string.Join('|', ImageFormats.All)
        );
        _sectorSize = Arguments.Text(
            "--sector-size",
            Sentence(condition, "the image's sector size. Default: its device's, or what its partition table shows."),
            string.Join('|', ImageFormats.SectorSizes)
        );
        _format.AcceptOnlyFromAmong([.. ImageFormats.All]);
        _sectorSize.AcceptOnlyFromAmong([.. ImageFormats.SectorSizes]);
    }

    public Option[] All => [_format, _sectorSize];

    public T AddTo<T>(T command)
        where T : Command
    {
        Array.ForEach(All, command.Add);
        return command;
    }

    public ImageOptions Read(Invocation run) =>
        new(run.Get(_format), run.Get(_sectorSize) is { } size ? int.Parse(size, CultureInfo.InvariantCulture) : null);

    private static string Sentence(string condition, string text) =>
        condition.Length > 0 ? condition + text : char.ToUpperInvariant(text[0]) + text[1..];
}
