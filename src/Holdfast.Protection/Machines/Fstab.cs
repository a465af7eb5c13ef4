namespace Holdfast.Protection.Machines;

/// <summary>Reads <c>/etc/fstab</c>, and adapts a restored one to the file systems that then exist. Pure.</summary>
public static class Fstab
{
    public const string Path = "/etc/fstab";

    private static readonly string[] DevicePrefixes = ["/dev/", "UUID=", "LABEL=", "PARTUUID=", "PARTLABEL=", "ID="];
    private static readonly string[] NotLocalAtBoot = ["noauto", "x-systemd.automount", "_netdev", "bind", "rbind"];

    /// <summary>Returns where local file systems are mounted at boot.</summary>
    public static IEnumerable<string> LocalMountPoints(string text) =>
        from fields in text.Split('\n').Select(FieldsOf)
        where fields is [[not '#', ..], ['/', ..], not "swap", ..]
        where fields[2] == "zfs" || DevicePrefixes.Any(prefix => fields[0].StartsWith(prefix, StringComparison.Ordinal))
        where !(fields.ElementAtOrDefault(3) ?? "").Split(',').Intersect(NotLocalAtBoot).Any()
        select MountPointOf(fields);

    /// <summary>For a disk whose one ext4 file system holds the files of all volumes.</summary>
    public static string ForSingleDisk(string original, MachineDescription machine, Guid root) =>
        $"UUID={root} / ext4 defaults 0 1\n"
        + Rewrite(original, (line, fields) =>
            fields[2] == "swap" || machine.Volumes.Any(volume => volume.MountPoint == MountPointOf(fields))
                ? $"# Disabled by Holdfast: {line}"
                : Optional(line, fields)
        );

    /// <summary>For the original layout without the excluded file systems, whose absence must not stop the boot.</summary>
    public static string ForOriginalLayout(string original, MachineDescription machine)
    {
        var absent = machine.MountsOfOtherDevices().ToHashSet();
        return Rewrite(original, (line, fields) =>
            absent.Contains(MountPointOf(fields)) ? Optional(line, fields) : line
        );
    }

    private static string Rewrite(string text, Func<string, string[], string> rewrite) =>
        string.Join(
            '\n',
            from line in text.Split('\n')
            let fields = FieldsOf(line)
            select fields is [[not '#', ..], _, _, ..] ? rewrite(line, fields) : line
        );

    private static string[] FieldsOf(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private static string MountPointOf(string[] fields) =>
        Patterns.PathParts.Clean(fields[1].Replace("\\040", " ", StringComparison.Ordinal));

    private static string Optional(string line, string[] fields)
    {
        var options = fields.ElementAtOrDefault(3) ?? "defaults";
        return options.Split(',').Contains("nofail")
            ? line
            : string.Join(' ', [.. fields[..3], $"{options},nofail", .. fields.Skip(4)]);
    }
}
