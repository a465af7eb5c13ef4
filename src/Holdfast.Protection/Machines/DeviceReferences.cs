using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Machines.Rear;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Machines;

/// <summary>Finds the configuration files in a machine backup that name a device which a recovery replaces.</summary>
public sealed partial class DeviceReferences
{
    private const int LargestFile = 256 << 10;
    private const int FilesAtOnce = 16;
    private const int ShortestName = 6;
    private const int MostListed = 20;

    private static readonly string[] Directories = ["/etc", "/usr/local/etc", "/var/spool/cron"];

    // Every recovery adapts the first two. The others are records, not settings.
    private static readonly string[] Ignored = [Fstab.Path, "/etc/crypttab", "/etc/lvm/archive", "/etc/lvm/backup"];

    private readonly string[] _names;

    private DeviceReferences(IEnumerable<string?> names) =>
        _names = [.. names.OfType<string>().Where(name => name.Length >= ShortestName).Distinct()];

    /// <summary>For a virtual disk, which replaces every local device and file system.</summary>
    public static DeviceReferences OnSingleDisk(MachineDescription machine)
    {
        var shared = machine.SharedDisks.SelectMany(disk => disk.Identifiers).ToHashSet();
        var local = machine.Devices.Where(device => device.Type is not ("loop" or "rom")).Select(NamesOf);
        return new([
            .. local.Where(names => !shared.Overlaps(names.OfType<string>())).SelectMany(names => names),
            .. machine.Volumes.SelectMany(volume => new[] { volume.Device, volume.Uuid }),
        ]);
    }

    /// <summary>For new disks with the original layout, where file systems keep their UUIDs and labels.</summary>
    public static DeviceReferences OnBareMetal(MachineDescription machine, IEnumerable<DiskMapping> disks) =>
        new(
            from disk in disks
            from device in BareMetalRestore.DevicesOn(disk.Original, machine.Devices)
            where device.Type is "disk" or "part"
            let path = disk.Original == disk.Target ? null : device.Path
            from name in new[] { path, device.Serial, device.Wwn, device.PartitionUuid }
            select name
        );

    /// <summary>Returns the warning that lists the files; nothing if there are none.</summary>
    public async Task<string[]> FindWarningsAsync(MachineSnapshot machine, CancellationToken cancellationToken)
    {
        var (files, found) = (new StoredFiles(machine.Vault), new ConcurrentBag<string>());
        ParallelOptions parallel = new()
        {
            MaxDegreeOfParallelism = FilesAtOnce,
            CancellationToken = cancellationToken,
        };
        foreach (var directory in Directories)
        {
            if ((await files.FindAsync(machine.Snapshot.Tree, directory[1..], cancellationToken))?.Subtree is { } tree)
            {
                var entries = TreePath.WalkAsync(machine.Vault, tree, directory, recursive: true, cancellationToken);
                await Parallel.ForEachAsync(entries, parallel, SearchAsync);
            }
        }

        if (found.IsEmpty)
            return [];
        var listed = NameText.ForPeople(string.Join(", ", found.Order(StringComparer.Ordinal).Take(MostListed)));
        var more = found.Count > MostListed ? $" and {found.Count - MostListed} more" : "";
        return [$"Check these files afterwards, because they name a device of the original: {listed}{more}."];

        async ValueTask SearchAsync(FoundNode entry, CancellationToken token)
        {
            if (
                entry.Node is { Type: NodeType.File, Size: <= LargestFile }
                && !Ignored.Any(path => PathParts.IsIn(entry.Path, path))
                && FindIn(Encoding.UTF8.GetString(await files.ReadAsync(entry.Node, token))) is { } name
            )
                found.Add($"{entry.Path} ({name})");
        }
    }

    /// <summary>Returns a device that a text names outside its comments, or null.</summary>
    public string? FindIn(string text)
    {
        var settings = text.Contains('\0') ? "" : CommentOrQuote().Replace(text, "");
        return _names.FirstOrDefault(name =>
            settings.Contains(name, StringComparison.Ordinal)
            && Regex.IsMatch(settings, $"(?<![A-Za-z0-9]){Regex.Escape(name)}(?![A-Za-z0-9])")
        );
    }

    private static string?[] NamesOf(MachineDevice device) =>
        [
            device.Path,
            AliasOf(device),
            device.Uuid,
            device.PartitionUuid,
            device.Serial,
            device.Wwn,
            .. device.Label is { Length: > 0 } label ? (string[])[$"LABEL={label}", $"by-label/{label}"] : [],
        ];

    // /dev/mapper/my--vg-root is also /dev/my-vg/root, and /dev/md0 is also /dev/md/0.
    private static string? AliasOf(MachineDevice device) =>
        Path.GetFileName(device.Path) switch
        {
            var name when device.Type == "lvm" => "/dev/"
                + string.Join('-', name.Split("--").Select(part => part.Replace('-', '/'))),
            ['m', 'd', .. var number] => $"/dev/md/{number}",
            _ => null,
        };

    [GeneratedRegex("""^[ \t]*[#;].*|["']""", RegexOptions.Multiline)]
    private static partial Regex CommentOrQuote();
}
