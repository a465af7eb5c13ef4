using System.Globalization;

namespace Holdfast.Protection.Machines.Rear;

/// <summary>What Holdfast needs to know of ReaR's <c>disklayout.conf</c>.</summary>
/// <param name="Disks">The disks that a recovery partitions.</param>
/// <param name="MountPoints">The file systems and btrfs subvolumes that a recovery creates.</param>
/// <param name="Unsupported">The kinds of components that Holdfast does not let ReaR create.</param>
public sealed record RearLayout(
    IReadOnlyList<(string Path, long Bytes)> Disks,
    IReadOnlyList<string> VolumeGroups,
    IReadOnlyList<string> MountPoints,
    IReadOnlyList<string> Unsupported
)
{
    internal const string Directory = $"{MachineSnapshot.MetadataDirectory}/{MachineSnapshot.LayoutDirectory}";

    private const string LayoutFile = "layout/disklayout.conf";

    /// <summary>Returns null if the backup has none.</summary>
    public static async Task<RearLayout?> ReadAsync(MachineSnapshot machine, CancellationToken cancellationToken) =>
        machine.Description.LayoutProblem is null
        && await machine.ReadTextAsync($"{Directory}/{LayoutFile}", cancellationToken) is { } text
            ? Parse(text)
            : null;

    public static RearLayout Parse(string text)
    {
        List<(string, long)> disks = [];
        List<string> groups = [],
            mountPoints = [];
        SortedSet<string> unsupported = new(StringComparer.Ordinal);
        foreach (var fields in text.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            if (
                fields is ["disk", var path, var size, ..]
                && long.TryParse(size, CultureInfo.InvariantCulture, out var bytes)
            )
                disks.Add((path, bytes));
            else if (fields is ["lvmgrp", var group, ..])
                groups.Add(Path.GetFileName(group));
            else if (fields is ["fs" or "btrfsmountedsubvol", _, var mountPoint, ..])
                mountPoints.Add(mountPoint);
            else if (fields is ["disk" or "crypt" or "multipath" or "drbd" or "opaldisk" or "smartarray", ..])
                unsupported.Add(fields[0]);
        }

        return new(disks, groups, mountPoints, [.. unsupported]);
    }

    /// <summary>Returns why the machine's volumes cannot be recreated from this layout, or null.</summary>
    public string? ProblemFor(MachineDescription machine) =>
        Disks.Count == 0 ? "ReaR found no disk"
        : Unsupported.Count > 0 ? $"these components cannot be recreated: {string.Join(", ", Unsupported)}"
        : MachineChanges.EncryptedVolumes(machine) is [var encrypted, ..]
            ? $"the encryption of {encrypted} cannot be recreated"
        : machine.Volumes.FirstOrDefault(volume => !MountPoints.Contains(volume.MountPoint)) is { } missing
            ? $"ReaR cannot recreate {missing.MountPoint} ({missing.FileSystem})"
        : null;

    /// <summary>Has ReaR save this machine's layout in a new directory. Returns why it is unusable, or null.</summary>
    internal static async Task<string?> SaveAsync(string directory, MachineDescription machine, CancellationToken token)
    {
        if (!RearProgram.IsInstalled)
            return "the package rear is not installed";

        // ReaR leaves out every disk that then has no file system. A failover may mount a shared disk at any moment.
        var excluded = machine
            .MountsOfOtherDevices()
            .Union(machine.SharedDisks.Select(disk => Patterns.PathParts.Clean(disk.MountPoint)))
            .Select(mount => RearProgram.Quote($"fs:{mount}"));
        var settings = System.IO.Directory.CreateTempSubdirectory("holdfast-rear-");
        try
        {
            await File.WriteAllTextAsync(
                Path.Join(settings.FullName, "site.conf"),
                $"{RearProgram.CommonSettings}{RearProgram.StateIn(directory)}EXCLUDE_RECREATE+=({string.Join(' ', excluded)})\n",
                token
            );
            await RearProgram.RunAsync(
                ["-c", settings.FullName, "savelayout"],
                "/",
                _ => Task.FromResult<string?>(null),
                token
            );
            return Parse(await File.ReadAllTextAsync(Path.Join(directory, LayoutFile), token)).ProblemFor(machine);
        }
        catch (HoldfastException error) when (error.Code == "rear.failed")
        {
            return error.Message.TrimEnd('.');
        }
        finally
        {
            settings.Delete(recursive: true);
        }
    }
}
