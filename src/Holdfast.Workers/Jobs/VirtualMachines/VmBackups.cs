using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Saves the disks of the running VM roles among a backup's files, through qemu, before the files are walked.</summary>
internal sealed class VmBackups(VaultRepository vault, WorkerAssignment assignment, WorkerTalk talk, TimeProvider time)
{
    /// <summary>Every this many backups of a disk read all of it, in case something wrote past its bitmap.</summary>
    private const int FullReadEvery = 30;

    private readonly Dictionary<string, PreparedContent> _files = [];
    private readonly List<VmDiskRecord> _records = [];
    private readonly List<(string Role, string Path, (long, DateTime) Version)> _stopped = [];
    private SnapshotConsistency _consistency = SnapshotConsistency.Application;
    private int _firmwareFiles;

    /// <summary>Gets the saved disks by their paths.</summary>
    public IReadOnlyDictionary<string, PreparedContent> Files => _files;

    /// <summary>
    /// Returns patterns for the files that VM recoveries have kept. They would be stored in full, and would lower the
    /// snapshot's consistency.
    /// </summary>
    public static List<string> ExcludeRecoveryDirectories(
        WorkerAssignment assignment,
        IReadOnlyList<string> sources,
        WorkerTalk talk
    )
    {
        var directories = assignment
            .VirtualMachines.SelectMany(vm => vm.Disks.Append(vm.UefiVariables).OfType<string>())
            .Select(file => Path.Join(PathParts.Parent(PathParts.Clean(file)), LayoutVm.RecoveryDirectory))
            .Distinct()
            .Where(directory =>
                sources.Any(source => PathParts.IsIn(PathParts.Parent(directory), PathParts.Clean(source)))
            )
            .Where(Directory.Exists)
            .ToList();
        directories.ForEach(directory => talk.Log($"{directory} is excluded: it holds what VM recoveries have kept"));
        return directories.ConvertAll(OtherVolumes.PatternOf);
    }

    /// <param name="parents">The snapshots that the backup continues; none to read everything.</param>
    /// <exception cref="HoldfastException"><c>vm-backup.*</c>, or an error of the vault.</exception>
    public async Task RunAsync(VmBackupScope scope, IEnumerable<Snapshot?> parents, CancellationToken token)
    {
        // A repair may have dropped blobs from a disk.
        var usable = parents.OfType<Snapshot>().Where(parent => !parent.HasTag(ReservedTags.Repaired)).ToList();
        foreach (var vm in assignment.VirtualMachines)
        {
            var disks = vm.Disks.Select(PathParts.Clean).Where(scope.Includes).ToList();
            if (!disks.Any(QemuImageLock.IsHeld))
            {
                // The walk reports the disks that cannot be opened.
                _stopped.AddRange(disks.Where(IsReadable).Select(disk => (vm.Role, disk, VersionOf(disk))));
                continue;
            }

            await using var capture = new VmCapture(vm, time);
            try
            {
                await BackUpAsync(vm, capture, scope, disks, usable, token);
            }
            catch (Exception error) when (error is IOException or InvalidDataException)
            {
                throw await capture.ExplainAsync(error);
            }

            await vault.FlushAsync(token); // A retry then finds these blobs.
            if (vm.UefiVariables is { } variables && scope.Includes(PathParts.Clean(variables)))
                _firmwareFiles++;
        }
    }

    /// <summary>Adds the disks and their consistency to the facts of the finished backup.</summary>
    /// <exception cref="HoldfastException"><c>vm-backup.failed</c>: the snapshot would not hold a state of some VM.</exception>
    public SnapshotFacts Label(SnapshotFacts facts, BackupResult result)
    {
        foreach (var (role, path, _) in _stopped.Where(disk => VersionOf(disk.Path) != disk.Version))
            throw VmCapture.Failed(role, $"it was stopped, but {path} changed during the backup");
        foreach (var disk in _records.Where(disk => !_files[disk.Path].IsInSnapshot))
            throw VmCapture.Failed(disk.Role, $"{disk.Path} was not found among the backup's files");
        if (_records.Count == 0)
            return facts;

        var hasOnlyGuests = result.Counts.Files == _records.Count + _firmwareFiles;
        return facts with
        {
            VmDisks = [.. _records.Select(disk => disk.ToFact())],
            Consistency = hasOnlyGuests || _consistency < facts.Consistency ? _consistency : facts.Consistency,
        };
    }

    private static bool IsReadable(string path)
    {
        try
        {
            File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete).Dispose();
            return true;
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            return false;
        }
    }

    private static (long, DateTime) VersionOf(string path) =>
        new FileInfo(path) is { Exists: true } file ? (file.Length, file.LastWriteTimeUtc) : default;

    private async Task BackUpAsync(
        AssignedVm vm,
        VmCapture capture,
        VmBackupScope scope,
        List<string> paths,
        List<Snapshot> parents,
        CancellationToken token
    )
    {
        // The parents are loaded first, so that qemu does not copy for a worker that waits for its vault.
        Dictionary<string, PreviousDisk> previous = [];
        foreach (var path in paths)
        {
            if (await FindPreviousAsync(path, parents, token) is { } found)
                previous[path] = found;
        }

        talk.Log($"VM {vm.Role}: capturing its disks through qemu");
        var since = previous.ToDictionary(disk => disk.Key, disk => disk.Value.Record.Checkpoint);
        var reply = await capture.BeginAsync($"{vault.Config.Id}/{scope.Host}/{assignment.Job}", since, token);
        var consistency = ConsistencyOf(vm, reply, scope);
        _consistency = consistency < _consistency ? consistency : _consistency;
        foreach (var (index, disk) in (reply.Disks ?? []).Index().Where(disk => paths.Contains(disk.Item.Path)))
        {
            var record = new VmDiskRecord(
                VmDiskRecord.CurrentVersion,
                vm.Role,
                index,
                disk.Path,
                disk.Format,
                Length: 0,
                BlobSize: 0,
                reply.Checkpoint!,
                Increments: 0,
                consistency.ToName()
            );
            await BackUpDiskAsync(capture, disk, record, previous.GetValueOrDefault(disk.Path), token);
        }

        if (paths.Find(path => !_files.ContainsKey(path)) is { } missing)
            throw VmCapture.Failed(vm.Role, $"{missing} is no longer one of its disks");
    }

    private SnapshotConsistency ConsistencyOf(AssignedVm vm, VmBackupReply reply, VmBackupScope scope)
    {
        if (vm.Disks.FirstOrDefault(disk => !scope.IsBelowSource(disk)) is { } outside)
        {
            talk.Log($"warning: VM {vm.Role} also has the disk {outside}; back up all its disks in one job");
            return SnapshotConsistency.Live;
        }

        talk.Log(
            $"VM {vm.Role}: {(reply.NotFrozen is { } cause ? $"not frozen, because {cause}" : "frozen by its guest agent")}"
        );
        return reply.NotFrozen is null ? SnapshotConsistency.Application : SnapshotConsistency.Crash;
    }

    private async Task BackUpDiskAsync(
        VmCapture capture,
        CapturedDisk disk,
        VmDiskRecord record,
        PreviousDisk? previous,
        CancellationToken token
    )
    {
        if (previous is not null && disk.Changes is null)
        {
            talk.Log($"{disk.Path}: its dirty bitmap was lost, so everything is read");
            previous = null;
        }

        var (length, ranges) = await capture.MapAsync(disk, previous is null ? null : disk.Changes, token);
        if (previous is not null && previous.Record.Length != length)
        {
            talk.Log($"{disk.Path}: its size has changed, so everything is read");
            (previous, ranges) = (null, (await capture.MapAsync(disk, changes: null, token)).Ranges);
        }

        if (length is 0 or > VmDiskRecord.MaxLength)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "vm-backup.unsupported-size",
                $"The disk {disk.Path} of VM {record.Role} is empty or larger than 8 TiB.",
                "Exclude it from the job, and back it up from inside the guest."
            );
        }

        record = record with
        {
            Length = length,
            BlobSize = VmDiskRecord.BlobSizeFor(length),
            Increments = previous is null ? 0 : previous.Record.Increments + 1,
        };
        var meter = new ImageMeter(disk.Path, time);
        var backup = new VmDiskBackup(vault, vault, record, (offset, buffer, reading) =>
            capture.ReadAsync(disk, offset, buffer, reading)
        )
        {
            Progress = meter,
        };
        var file = _files[disk.Path] = await talk.WhileTellingAsync(meter.Read, time, () =>
            previous is null
                ? backup.RunFullAsync(ranges, token)
                : backup.RunIncrementalAsync(previous.Blobs, ranges, token)
        );
        _records.Add(record);
        talk.Log($"{disk.Path}: read {SizeText.Format(file.Counts.ReadBytes)} of {SizeText.Format(length)}");
    }

    private async Task<PreviousDisk?> FindPreviousAsync(string path, List<Snapshot> parents, CancellationToken token)
    {
        var (snapshot, record) = parents
            .SelectMany(VmDiskRecord.Of, (parent, disk) => (Snapshot: parent, Record: disk))
            .OrderBy(found => found.Snapshot.Time)
            .LastOrDefault(found => found.Record.Path == path);
        if (record is null)
            return null;
        if (record.Increments + 1 >= FullReadEvery)
        {
            talk.Log($"{path}: every {FullReadEvery}th backup reads everything");
            return null;
        }

        try
        {
            return new(record, await VmDiskFile.LoadAsync(vault, snapshot.Tree, record, token));
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
        {
            talk.Log($"{path}: snapshot {snapshot.ShortId} cannot be used, so everything is read: {damaged.Message}");
            return null;
        }
    }

    private sealed record PreviousDisk(VmDiskRecord Record, BlobId[] Blobs);
}
