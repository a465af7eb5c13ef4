using System.Collections.Immutable;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Linux.Databases;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <summary>Reads the <see cref="DataPlaces"/> of a running program from its processes.</summary>
internal sealed class DataPlaceReader(RoleSpec role, ResourceSpec resource)
{
    private const int MostPlaces = 8;

    private static readonly string[] Volatile =
    [
        "/dev",
        "/proc",
        "/sys",
        "/run",
        "/tmp",
        "/var/tmp",
        "/var/log",
        "/var/cache",
    ];

    // A server such as Redis keeps no file open, but works in its data directory.
    private static readonly string[] DataHomes = ["/var/lib", "/srv"];

    private readonly string[] _units = [$"{role.Name}/{resource.Name}", .. RealUnitOf(resource)];

    private readonly MountedFileSystem[] _disks =
    [
        .. role.Resources.Select(RoleDisks.FolderOf).OfType<string>().Select(MountTable.At).OfType<MountedFileSystem>(),
    ];

    /// <summary>Returns null if nothing can be told.</summary>
    /// <param name="isDatabase">Whether the program is known to be a database server.</param>
    public ImmutableArray<string>? Read(bool isDatabase)
    {
        if (_disks.Length == 0)
            return null;
        var servers = DatabaseProcesses.Find().Where(server => ProcessOwners.BelongsTo(server.Pid, _units)).ToList();
        if (servers.Exists(server => IsOnDisk(server.Data, ProcessFiles.DeviceOf($"/proc/{server.Pid}/cwd"))))
            return [DataPlaces.DatabaseOnDisk];
        if (isDatabase)
            return servers.Count == 0 ? null : [.. servers.Select(server => server.DataInside)];

        var files = ProcessFiles
            .Others()
            .Where(id => ProcessOwners.BelongsTo(id, _units))
            .SelectMany(ProcessFiles.FilesOf)
            .ToLookup(file => IsOnDisk(file.Path, file.Device));
        var elsewhere = files[false]
            .Select(PlaceOf)
            .OfType<string>()
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Take(MostPlaces);
        ImmutableArray<string> found = files[true].Any() ? [DataPlaces.Disk, .. elsewhere] : [.. elsewhere];
        return found.IsEmpty ? null : found;
    }

    /// <summary>Returns the directory of a file that looks like data, or null.</summary>
    internal static string? PlaceOf(UsedFile file)
    {
        if (file.Path.EndsWith(" (deleted)", StringComparison.Ordinal) || file.Path.Any(char.IsControl))
            return null;
        if (file.IsDirectory)
            return DataHomes.Any(home => RoleDisks.IsWithin(file.Path, home)) ? file.Path : null;
        var name = Path.GetFileName(file.Path);
        return
            file.IsWritable
            && !Volatile.Any(folder => RoleDisks.IsWithin(file.Path, folder))
            && !name.Split('.').Skip(1).Any(ending => ending is "log" or "pid" or "lock")
            ? Path.GetDirectoryName(file.Path)
            : null;
    }

    // The role may name an alias, which is a link to the unit's file.
    private static string[] RealUnitOf(ResourceSpec resource) =>
        ServiceResourceType.UnitOf(resource) is { } name
            ?
            [
                name,
                .. ((string[])["/etc/systemd/system", "/usr/lib/systemd/system"]).Select(folder =>
                    Path.GetFileName(MountTable.RealPath(Path.Join(folder, name)))
                ),
            ]
            : [];

    // By number for bind mounts and containers, and by name for the subvolumes of btrfs.
    private bool IsOnDisk(string path, string? device) =>
        _disks.Any(disk => disk.DeviceNumber == device || RoleDisks.IsWithin(path, disk.Target));
}
