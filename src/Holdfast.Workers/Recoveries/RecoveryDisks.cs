using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Overlays;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Recoveries;

/// <summary>The overlay disks of a recovery, one per snapshot, and the control commands that apply to them.</summary>
internal sealed class RecoveryDisks : IAsyncDisposable
{
    private readonly List<OverlayDisk> _disks = [];
    private readonly RecoverySession _session;

    private RecoveryDisks(RecoverySession session) =>
        (_session, StandIn) = (session, StandInFiles.FindServedBy(session.Name, session.State.Path));

    public IReadOnlyList<OverlayDisk> Disks => _disks;

    /// <summary>Gets the volume that disk 0 stands in for on an appliance; null for any other recovery.</summary>
    public StandIn? StandIn { get; }

    /// <summary>Gets or sets what tells whether a client uses the disks now.</summary>
    public Func<bool> IsInUse { get; set; } = () => false;

    private bool IsBuilt => StandIn is { IsImage: false, HasTemporaryVault: false };

    public static RecoveryDiskBackup? Describe(OverlaySnapshot? backup) =>
        backup is null ? null : new(backup.Id, backup.Time);

    /// <summary>Creates or reopens the disks. Dispose them before the session.</summary>
    public static async Task<RecoveryDisks> OpenAsync(
        RecoverySession session,
        ImageOptions image,
        CancellationToken cancellationToken
    )
    {
        var disks = new RecoveryDisks(session);
        try
        {
            foreach (var (number, snapshot) in session.Snapshots.Index())
            {
                var files = new OverlayFiles(session.State.DataPath, number);
                if (disks is { IsBuilt: true, StandIn: { } standIn })
                {
                    files.LinkBase(standIn.BuiltDisk);
                    image = new(SectorSize: standIn.SectorBytes);
                }

                if (snapshot.Facts.IsMachine)
                    session.Context.Info($"Preparing a bootable disk from machine backup {snapshot.ShortId}.");
                if (snapshot.Facts.IsMachine && session.IsNew)
                    await WarnOfChangesAsync(session, snapshot, files.HasBase, cancellationToken);
                disks._disks.Add(
                    await OverlayDisk.OpenAsync(
                        session.Source,
                        snapshot,
                        files,
                        session.Problems,
                        session.Context.Time,
                        cancellationToken,
                        image,
                        session.Context.Warn
                    )
                );
            }

            return disks;
        }
        catch
        {
            await disks.DisposeAsync();
            throw;
        }
    }

    /// <summary>Adds the disks, the changed bytes, and the progress of all mirrors together.</summary>
    public RecoveryStatus Describe(RecoveryStatus status)
    {
        var mirrors = _disks
            .Select((disk, number) => (Number: number, Progress: disk.Mirror!))
            .Where(mirror => mirror.Progress is not null)
            .ToList();
        return status with
        {
            Disks =
            [
                .. _disks.Select(
                    (disk, number) =>
                        new RecoveryDiskStatus(number, disk.StoragePath, disk.HasOverlay, status.Snapshots[number])
                        {
                            LastBackup = Describe(disk.LastBackup),
                        }
                ),
            ],
            ChangedBytes = _disks.Sum(disk => disk.ChangedBytes),
            Progress =
                mirrors.Count == 0
                    ? status.Progress
                    : new(
                        "Mirroring "
                            + string.Join(", ", mirrors.Select(one => $"disk {one.Number} to {one.Progress.Target}")),
                        mirrors.Sum(one => one.Progress.DoneBytes),
                        mirrors.Sum(one => one.Progress.TotalBytes),
                        mirrors.All(one => one.Progress.IsReady)
                    ),
        };
    }

    /// <summary>Runs a backup or mirror command. Returns null for any other.</summary>
    public async Task<RecoveryReply?> HandleAsync(RecoveryCommand command, CancellationToken cancellationToken)
    {
        switch (command)
        {
            case RecoveryCommand.Backup backup:
                return await BackUpAsync(backup, cancellationToken);
            case RecoveryCommand.Mirror mirror:
                await Find(mirror.Disk).StartMirrorAsync(mirror.Target ?? "", mirror.Overwrite, cancellationToken);
                return new() { Message = $"Mirroring disk {mirror.Disk} to {mirror.Target}." };
            case RecoveryCommand.FinishMirror { Cancel: true } cancel:
                await Find(cancel.Disk).CancelMirrorAsync(cancellationToken);
                return new() { Message = $"Cancelled the mirror. Disk {cancel.Disk} continues on its overlay." };
            case RecoveryCommand.FinishMirror finish:
                var disk = Find(finish.Disk);
                await disk.FinishMirrorAsync(cancellationToken);
                return new() { Message = $"Disk {finish.Disk} now runs on {disk.StoragePath}." };
            default:
                return null;
        }
    }

    /// <summary>Returns when the token is cancelled, and throws if a disk fails before that.</summary>
    public async Task WaitAsync(CancellationToken stopping)
    {
        var stopped = Task.Delay(Timeout.InfiniteTimeSpan, _session.Context.Time, stopping);
        var first = await Task.WhenAny([stopped, .. _disks.Select(disk => disk.Failure)]);
        if (first is Task<HoldfastException> failure && !stopping.IsCancellationRequested)
            throw await failure;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_disks.Select(disk => disk.DisposeAsync().AsTask()));

    private async Task<RecoveryReply> BackUpAsync(RecoveryCommand.Backup command, CancellationToken cancellationToken)
    {
        var number = command.Disk;
        var disk = Find(number);
        if (StandIn is { HasTemporaryVault: true })
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.not-supported",
                $"An earlier release serves {StandIn.Volume.Id} from a temporary vault, which cannot keep a backup.",
                "Run the volume's own backup in its cluster, with 'holdfast policy run' or 'holdfast job run'."
            );

        // A stand-in that no node uses may have been left, and must not become the volume's newest data unasked.
        var continues = command.ContinueChain || (StandIn is not null && IsInUse());
        var chain = new OverlayChain(_session.State.Record!.Id, _session.Name, number, continues)
        {
            Built = IsBuilt ? new(StandIn!.Volume.Id, StandIn.ClusterId, StandIn.Uuid) : null,
        };
        var vault = _session.Source.Vault;
        var backup = new OverlayBackup(vault, _session.Context.Time);
        var (snapshot, result) = await backup.RunAsync(disk, _session.Snapshots[number], chain, cancellationToken);
        var meaning =
            _session.Snapshots[number].Facts.IsMachine
                ? "It is an image, so the recoveries of a node do not choose it. They need a machine backup from "
                    + "inside the guest."
            : StandIn is null ? "It is now the vault's latest snapshot."
            : continues ? $"It is now the newest backup of {StandIn.Volume.Id}."
            : $"No node uses the disk, so recoveries of {StandIn.Volume.Id} do not choose this snapshot. If it has the "
                + "volume's current data, repeat the command with --continue-chain.";
        return new()
        {
            Snapshot = snapshot.Id,
            Message =
                $"Saved disk {number} as snapshot {snapshot.ShortId} of host {snapshot.Hostname} in "
                + $"{vault.Backend.Location}; read {SizeText.Format(result.ReadBytes)}. {meaning}",
        };
    }

    private OverlayDisk Find(int number) =>
        _disks.ElementAtOrDefault(number)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "overlay.not-found",
            $"The recovery {_session.Name} has no disk {number} that is based on a snapshot.",
            "Disks are numbered from 0, in the order of their snapshots."
        );

    private static async Task WarnOfChangesAsync(
        RecoverySession session,
        Snapshot snapshot,
        bool isPrepared,
        CancellationToken cancellationToken
    )
    {
        var machine = await MachineSnapshot.OpenAsync(session.Source.Vault, snapshot, cancellationToken);

        // A disk that a recovery has prepared has its node's keys, or joins anew.
        var description = machine.Description;
        foreach (
            var change in isPrepared ? MachineChanges.OnSingleDisk(description) : MachineChanges.OnCopy(description)
        )
            session.Context.Warn(NameText.ForPeople(change));
    }
}
