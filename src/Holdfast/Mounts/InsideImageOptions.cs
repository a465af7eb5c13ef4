using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Disks;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Mounts;

/// <summary><c>--inside</c> and the options that need it.</summary>
/// <param name="formatNeedsInside">False for a command that also uses the image itself.</param>
internal sealed class InsideImageOptions(bool formatNeedsInside = true)
{
    private const string Condition = "With --inside: ";

    private readonly Option<string[]> _with = Arguments.Repeated(
        "--with",
        $"{Condition}the snapshot of another disk of the same guest, for LVM or RAID across disks.",
        "SNAPSHOT"
    );

    private readonly Option<string[]> _keys = Arguments.Repeated(
        "--luks-key-file",
        $"{Condition}a file that holds a LUKS passphrase or key.",
        "FILE"
    );

    private readonly Option<bool> _hostMount = new("--host-mount")
    {
        Description =
            $"{Condition}let this host's kernel read ext4 and XFS, instead of a helper VM. Only for images that you trust. Needs root.",
    };

    public Option<bool> Inside { get; } =
        new("--inside")
        {
            Description =
                "Use the files inside a disk image. A path is as the guest sees it, or begins with a volume such as /p1.",
        };

    public ImageFormatOptions Format { get; } = new(formatNeedsInside ? Condition : "");

    public T AddTo<T>(T command)
        where T : Command
    {
        foreach (var option in (Option[])[Inside, _with, _keys, _hostMount])
            command.Add(option);
        return Format.AddTo(command);
    }

    /// <summary>Returns null without <c>--inside</c>.</summary>
    public InsideImage? Read(Invocation run)
    {
        if (!run.Get(Inside))
        {
            return
                Array.Find<Option>([_with, _keys, _hostMount, .. formatNeedsInside ? Format.All : []], run.Has)
                    is { } option
                ? throw new UsageException("invalid", $"{option.Name} needs --inside.", "Add --inside, or remove it.")
                : null;
        }

        var (format, sectorSize) = Format.Read(run);
        var keys = Array.ConvertAll(run.Get(_keys), path => Utf8Values.RequireUtf8(path, _keys.Name));
        return new(new(run.Get(_with), keys, format, sectorSize)) { HostMount = run.Get(_hostMount) };
    }
}
