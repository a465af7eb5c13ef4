using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <param name="Path">Below the top of the file system, with a slash before it.</param>
internal sealed record Subvolume(string Id, string Path, bool IsDefault);

/// <summary>Finds the volumes that a Linux guest's <c>/etc/fstab</c> names. Pure.</summary>
/// <param name="subvolumesOf">Lists the subvolumes of a btrfs.</param>
internal sealed partial class GuestMountTable(
    BlockReport report,
    VolumeLayout layout,
    IReadOnlyList<GuestVolume> volumes,
    Func<GuestVolume, IReadOnlyList<Subvolume>> subvolumesOf
)
{
    private const int MaxEntries = 1000;

    /// <summary>Returns an entry for each file system on a disk, also if that disk is not among the images.</summary>
    /// <param name="root">The directory of the helper VM that has the guest's <c>/etc</c>.</param>
    /// <returns>The entries, and whether the table itself says that the root is there.</returns>
    public (List<MappedDirectory> Entries, bool IsConfirmed) Read(string root, string fstab, string crypttab)
    {
        List<MappedDirectory> entries = [new("", root)];
        var isConfirmed = false;
        foreach (var fields in Lines(fstab).Where(fields => fields is [_, ['/', ..], not "swap", ..]).Take(MaxEntries))
        {
            var (source, options) = (fields[0], fields.ElementAtOrDefault(3)?.Split(',') ?? []);
            var path = GuestPathText.Join(fields[1].Split('/', StringSplitOptions.RemoveEmptyEntries));
            var entry = options.Any(option => option is "bind" or "rbind")
                ? Bind(path, source, entries)
                : Mount(path, source, options, crypttab);
            if (path.Length == 0)
                isConfirmed = entry?.Target == root;
            else if (entry is not null)
                entries.Add(entry);
        }

        return (entries, isConfirmed);
    }

    private static IEnumerable<string[]> Lines(string table) =>
        from line in table.Split('\n')
        let fields = line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries)
        where fields is [[not '#', ..], _, ..]
        select Array.ConvertAll(fields, field =>
            OctalEscape().Replace(field, match => $"{(char)Convert.ToByte(match.Groups[1].Value, 8)}")
        );

    private static MappedDirectory Bind(string path, string source, List<MappedDirectory> earlier)
    {
        try
        {
            return new(path, new PathMap(earlier).Resolve(source.TrimEnd('/')), "is bound to an unknown directory");
        }
        catch (HelperException)
        {
            return new(path, null, $"is bound to {source}, which is left out");
        }
    }

    /// <summary>Returns the path that udev gives to a device; null if the source is no block device.</summary>
    private static string? DevicePathOf(string source)
    {
        if (source.Split('=', 2) is not [("UUID" or "LABEL" or "PARTUUID" or "PARTLABEL") and var kind, var quoted])
            return source.StartsWith("/dev/", StringComparison.Ordinal) ? source : null;
        var name = new StringBuilder();
        foreach (var character in quoted.Trim('"'))
        {
            var isPlain =
                !char.IsAscii(character) || char.IsAsciiLetterOrDigit(character) || "#+-.:=@_".Contains(character);
            name.Append(isPlain ? $"{character}" : $"\\x{(int)character:x2}");
        }

        return $"/dev/disk/by-{kind.ToLowerInvariant()}/{name}";
    }

    private MappedDirectory? Mount(string path, string source, string[] options, string crypttab)
    {
        if (DevicePathOf(source) is not { } devicePath)
            return null;
        var encrypted = Lines(crypttab).FirstOrDefault(fields => $"/dev/mapper/{fields[0]}" == devicePath)?[1];
        var name = NameOf((encrypted is null ? null : DevicePathOf(encrypted)) ?? devicePath);
        var device = report.Devices.FirstOrDefault(one => one.Name == layout.Decrypted(name ?? ""));
        var volume = volumes.FirstOrDefault(one => one.Device is not null && one.Device.Name == device?.Name)
            ?? volumes.FirstOrDefault(one => one.FileSystem == "btrfs" && one.Device!.Uuid == device?.Uuid);
        if (volume is null)
        {
            return options.Contains("noauto")
                ? null
                : new(
                    path,
                    null,
                    $"is mounted from {source}, which is not in the image. If that is another disk, add its snapshot with --with"
                );
        }

        if (volume.Problem is not null)
            return new(path, null, $"is mounted from {volume.Path}, which {volume.Problem}");
        return volume.FileSystem != "btrfs" ? new(path, volume.Directory)
            : SubvolumeOf(volume, options) is { } subvolume ? new(path, volume.Directory + subvolume)
            : new(path, null, $"is mounted from a subvolume that {volume.Path} does not have");
    }

    private string? SubvolumeOf(GuestVolume volume, string[] options)
    {
        var all = subvolumesOf(volume);
        if (Option("subvol=") is { } name)
            return name.Trim('/').Length == 0 ? "" : all.FirstOrDefault(one => one.Path == $"/{name.Trim('/')}")?.Path;
        return Option("subvolid=") switch
        {
            null => all.FirstOrDefault(one => one.IsDefault)?.Path ?? "",
            "0" or "5" => "",
            var id => all.FirstOrDefault(one => one.Id == id)?.Path,
        };

        string? Option(string prefix) =>
            options.LastOrDefault(one => one.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }

    // The guest's kernel named its disks by their bus and order. The helper's names mean other disks.
    private string? NameOf(string devicePath)
    {
        if (KernelName().Match(devicePath) is not { Success: true, Groups: var groups })
            return report.Links.GetValueOrDefault(devicePath) ?? FindArray(devicePath);
        var disk = groups["letter"].Success ? groups["letter"].Value[0] - 'a' : Number(groups["index"]);
        return layout.Find(disk, groups["partition"].Success ? Number(groups["partition"]) : null)?.Name;

        static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);
    }

    private string? FindArray(string devicePath) =>
        ArrayName().Match(devicePath) is { Success: true } match
            ? volumes.FirstOrDefault(one => one.Path == $"/md/{match.Groups[1]}")?.Device?.Name
            : null;

    [GeneratedRegex(@"\\([01][0-7]{2})")]
    private static partial Regex OctalEscape();

    [GeneratedRegex(@"^/dev/md/?(.+)$")]
    private static partial Regex ArrayName();

    [GeneratedRegex(@"^/dev/(?:(?:[shv]|xv)d(?<letter>[a-z])|nvme(?<index>[0-9]{1,3})n1p?)(?<partition>[0-9]{1,3})?$")]
    private static partial Regex KernelName();
}
