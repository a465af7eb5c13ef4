using System.Security.Cryptography;
using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Inventory;
using Holdfast.Protection.Machines.Rear;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Machines;

/// <param name="StateDirectory">The agent's, whether or not there is one.</param>
/// <param name="VaultLocation">Excluded if it is a directory on this machine.</param>
/// <param name="Warn">Receives what weakens the backup, such as a volume that is read live.</param>
public sealed record MachineOptions(
    IReadOnlyList<SharedDisk> SharedDisks,
    string StateDirectory,
    string VaultLocation,
    Action<string> Warn
)
{
    public TreeSource Source { get; init; }

    /// <summary>Gets what seals the node's secrets; null to back them up as ordinary files.</summary>
    public NodeStateSealer? Sealer { get; init; }
}

/// <summary>The local volumes and the description of this machine, ready to be backed up as trees.</summary>
public sealed class HeldMachine : IAsyncDisposable
{
    // Machine backups take turns, so each may remove the volume snapshots of any earlier one. No job has this name.
    private const string Job = "@machine";
    private const string WorkDirectory = "/run/holdfast-machine";

    private static readonly string[] Disposable = [.. VolumeSelection.DisposablePatterns, HeldTrees.OwnFiles];

    private readonly SafeFileHandle _lock;

    private HeldMachine(SafeFileHandle held, HeldTrees trees, MachineDescription description, string[] excludes) =>
        (_lock, Trees, Description, Excludes) = (held, trees, description, excludes);

    public HeldTrees Trees { get; }

    public MachineDescription Description { get; }

    /// <summary>Gets the patterns that every machine backup excludes.</summary>
    public IReadOnlyList<string> Excludes { get; }

    /// <summary>Gets the patterns of what a recovery key protects. They come last, so that no <c>!</c> pattern lifts them.</summary>
    public IEnumerable<string> SecretExcludes => Secrets?.PatternsBelow(new("/")) ?? [];

    /// <summary>Gets the sources. The root is last, so that its mount points do not take the place of their volumes.</summary>
    public IReadOnlyList<BackupSource> Sources => field ??= ListSources();

    private NodeSecrets? Secrets { get; init; }

    private static string Metadata => Path.Join(WorkDirectory, "metadata");

    /// <param name="filter">A volume whose mount point it excludes is not part of the backup.</param>
    /// <exception cref="HoldfastException"><c>machine.*</c>, <c>snapshot.unavailable</c> or <c>tool.*</c>.</exception>
    public static async Task<HeldMachine> TakeAsync(
        MachineOptions options,
        SourceFilter filter,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        MachineProbe.RequireRoot("A machine backup");
        RequireMetadata(filter);
        var held = await LockAsync(options.Warn, time, cancellationToken);
        HeldTrees? trees = null;
        try
        {
            if (Directory.Exists(Metadata))
                Directory.Delete(Metadata, recursive: true);
            Directory.CreateDirectory(Metadata);
            var run = RandomNumberGenerator.GetHexString(8, lowercase: true);
            var machine = await MachineProbe.DescribeAsync(options, filter, time, cancellationToken);
            if (machine.Devices.Any(device => device.Type == "lvm"))
                await LvmSnapshots.ReapAsync(Job, run, cancellationToken);

            // Before the volume snapshots exist, which must not become part of the layout.
            var layout = Path.Join(Metadata, MachineSnapshot.LayoutDirectory);
            var problem = await RearLayout.SaveAsync(layout, machine, cancellationToken);
            if (problem is not null)
                options.Warn($"this backup cannot be recovered to bare metal: {problem}");

            string[] paths = [.. machine.Volumes.Select(volume => volume.MountPoint)];
            trees = await HeldTrees.TakeVolumesAsync(
                paths,
                options.Source,
                Job,
                run,
                options.Warn,
                time,
                cancellationToken
            );
            machine = machine with
            {
                LayoutProblem = problem,
                Volumes = [.. machine.Volumes.Select(one => one with { HeldBy = trees.KindOf(one.MountPoint) })],
            };
            var file = Path.Join(Metadata, MachineSnapshot.DescriptionFile);
            await File.WriteAllBytesAsync(file, machine.ToJson(), cancellationToken);
            var secrets = await SealAsync(options, machine.Node, trees, filter, cancellationToken);
            string[] excludes = [.. Disposable, .. ExcludedPaths(options).Select(OtherVolumes.PatternOf)];
            return new(held, trees, machine, excludes) { Secrets = secrets };
        }
        catch
        {
            using (held)
                await (trees?.DisposeAsync() ?? default);
            throw;
        }
    }

    /// <summary>Removes the volume snapshots of killed machine backups, and returns their names.</summary>
    public static async Task<List<string>> RemoveLeftoversAsync(
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var held = await LockAsync(warn, time, cancellationToken);
        var (_, mounts) = await VolumeReader.ProbeAsync(time, cancellationToken);
        var subvolumes = mounts.Where(mount => mount.FileSystem == "btrfs").Select(mount => mount.Target);
        return await LeftoverSnapshots.RemoveAsync(Job, subvolumes, cancellationToken);
    }

    /// <summary>Labels a snapshot as a machine backup, with the volumes that were read live.</summary>
    public SnapshotFacts Label(SnapshotFacts facts) =>
        facts with
        {
            IsMachine = true,
            RecoveryKey = Description.RecoveryKey,
            Cluster = Description.Node?.ClusterId ?? facts.Cluster,
            Node = Description.Node?.Name ?? facts.Node,
            LiveVolumes =
            [
                .. Description.Volumes.Where(one => one.HeldBy == SnapshotKind.None).Select(one => one.MountPoint),
            ],
        };

    /// <summary>Reports the volumes that are expected, but not mounted.</summary>
    /// <param name="earlier">The earlier backups of this machine.</param>
    public IEnumerable<SourceFinding> FindAbsent(IEnumerable<Snapshot> earlier, SourceFilter filter, bool allowEmpty)
    {
        var fstab = Fstab.LocalMountPoints(File.Exists(Fstab.Path) ? File.ReadAllText(Fstab.Path) : "");
        string[] configured = [.. fstab.Select(path => BytePaths.Resolve(path) ?? path)];
        return from volume in AbsentVolume.Find(Description, configured, earlier)
            where !filter.LeavesOut(volume.MountPoint)
            select volume.ToFinding(!allowEmpty && DirectoryListing.HasNoFiles(volume.MountPoint));
    }

    /// <summary>Whether a finding is about a volume that is empty only because the recovery key protects its files.</summary>
    public bool Explains(SourceFinding finding) => Secrets?.Fills(finding.Path) == true;

    public async ValueTask DisposeAsync()
    {
        using (_lock)
        {
            await Trees.DisposeAsync();
            Directory.Delete(Metadata, recursive: true);
        }
    }

    private List<BackupSource> ListSources()
    {
        var volumes = Trees.Sources.Reverse().Select(Trees.WithInstant).ToList();
        // Nothing writes to the description, so it must not make the snapshot live.
        var instant = volumes.LastOrDefault()?.Instant;
        return [new(MachineSnapshot.MetadataDirectory) { ReadFrom = Metadata, Instant = instant }, .. volumes];
    }

    private static void RequireMetadata(SourceFilter filter)
    {
        if (filter.LeavesOut($"{MachineSnapshot.MetadataDirectory}/{MachineSnapshot.DescriptionFile}"))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.description-excluded",
                $"An exclude pattern matches {MachineSnapshot.MetadataDirectory}/machine.json, which a recovery needs.",
                "Limit the pattern to a directory, such as /srv/**/*.json."
            );
        }
    }

    /// <returns>The files that the sealed archive replaces; null without a recovery key.</returns>
    private static async Task<NodeSecrets?> SealAsync(
        MachineOptions options,
        MachineNode? node,
        HeldTrees trees,
        SourceFilter filter,
        CancellationToken cancellationToken
    )
    {
        if (options.Sealer is not { } sealer)
            return null;
        var secrets = new NodeSecrets(options.StateDirectory);
        var content = sealer.Seal(NodeStateArchive.Create(secrets.ListNeeded(node), trees.Sources, filter));
        var recorded = $"{MachineSnapshot.MetadataDirectory}/{MachineSnapshot.SealedStateFile}";
        if (filter.LeavesOut(recorded) || content.Length > filter.LargerThan)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.description-excluded",
                $"An exclude option matches {recorded} ({content.Length} bytes), which a recovery needs.",
                "Limit the pattern to a directory, or raise the size limit."
            );
        await File.WriteAllBytesAsync(Path.Join(Metadata, MachineSnapshot.SealedStateFile), content, cancellationToken);
        return secrets;
    }

    // The vault and the swap files.
    private static IEnumerable<string> ExcludedPaths(MachineOptions options) =>
        File.ReadLines("/proc/swaps")
            .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields is [_, "file", ..])
            .Select(fields => fields[0].Replace("\\040", " ", StringComparison.Ordinal))
            .Append(Directory.Exists(options.VaultLocation) ? BytePaths.Resolve(options.VaultLocation) : null)
            .OfType<string>();

    private static async Task<SafeFileHandle> LockAsync(Action<string> warn, TimeProvider time, CancellationToken token)
    {
        Directory.CreateDirectory(
            WorkDirectory,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
        try
        {
            return await AdvisoryLock.AcquireDirectoryAsync(
                WorkDirectory,
                () => warn("waiting for another backup of this machine"),
                time,
                token
            );
        }
        catch (IOException error)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "machine.lock-failed",
                $"{error.Message}.",
                "Check that its file system is writable and supports locks.",
                error
            );
        }
    }
}
