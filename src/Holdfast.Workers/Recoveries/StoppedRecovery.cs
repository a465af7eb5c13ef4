using Holdfast.Blocks.Hydration;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.State;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Restores;

namespace Holdfast.Workers.Recoveries;

/// <summary>The locked state of a recovery that no process serves.</summary>
internal sealed class StoppedRecovery : IDisposable
{
    private readonly StateDirectory _state;
    private readonly InstantDirectory? _restore;

    private StoppedRecovery(StateDirectory state, InstantDirectory? restore) => (_state, _restore) = (state, restore);

    public RecoveryRecord Record => _state.Record!;

    public string Path => _restore?.Target ?? _state.Path;

    /// <summary>Gets whether it is a complete restore that has removed its pin.</summary>
    public bool IsUnpinned => _restore is { IsUnpinned: true };

    public bool HasMirror => OverlayFiles.HasMirrorIn(_state.DataPath);

    /// <summary>Uses a state directory that the caller has locked and will dispose; null if it has no state.</summary>
    public static StoppedRecovery? Of(StateDirectory state) =>
        StateDirectory.Exists(state.Path) ? new(state, InstantDirectory.Find(state.Path)) : null;

    /// <summary>Opens a state directory or the target of an instant restore; null if it has no state.</summary>
    /// <exception cref="HoldfastException"><c>recovery.running</c> or <c>recovery.state-*</c>.</exception>
    public static StoppedRecovery? Open(string path)
    {
        var restore = InstantDirectory.Find(path);
        if (restore is null && !StateDirectory.Exists(path))
            return null;
        var state = StateDirectory.Open(restore?.StatePath ?? path);
        if (state.Record is not null)
            return new(state, restore);

        using (state)
            state.Delete(); // The recovery removed its directory just before this created it again.
        return null;
    }

    /// <summary>Returns the size of the changes that <see cref="Delete"/> would lose; null if unknown.</summary>
    public long? MeasureChanges() =>
        Record.Kind switch
        {
            "mount" => 0,
            "iscsi" or "vm" => OverlayFiles.ChangedBytesIn(_state.DataPath),
            _ => _restore is { IsHydrated: true } ? 0 : null,
        };

    /// <summary>Returns the initiators that hold a reservation on it, and wait for it to start again.</summary>
    public IReadOnlyList<string> ListInitiators() =>
        Record.Kind == "iscsi" && Directory.Exists(_state.DataPath) ? ScsiTarget.ListInitiatorsIn(_state.DataPath) : [];

    /// <summary>Says which of its changes are in no backup, with a space before each sentence.</summary>
    public string DescribeUnsaved() =>
        string.Concat(
            from one in _restore is null && MeasureChanges() != 0 ? OverlayFiles.ListBackupsIn(_state.DataPath) : []
            select $" {RecoveryDiskBackup.DescribeUnsaved(one.Disk, RecoveryDisks.Describe(one.Backup))}"
        );

    /// <returns>What was deleted.</returns>
    public string Delete()
    {
        try
        {
            if (_restore is null)
            {
                var changes = MeasureChanges() == 0 ? "" : " and changes";
                var mirror = HasMirror ? " Its mirror was not finished, so do not use the mirror's target." : "";
                var unsaved = DescribeUnsaved();
                _state.Delete();
                RemoveIfEmpty();
                return $"Deleted the recovery's state{changes} in {Path}.{mirror}{unsaved}";
            }

            var isHydrated = _restore.IsHydrated;
            var skipped = string.Concat(
                from target in _restore.Discard()
                select $" Found none of its files in {target}. If that disk is not mounted, "
                    + $"mount it and delete {target}/{UnfinishedRestore.DirectoryName}."
            );
            return isHydrated
                ? $"The restore is complete, so its files in {Path} are kept."
                : $"Deleted the partly restored files in {Path}, with all changes.{skipped}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.discard-failed",
                $"The state in {Path} cannot be deleted: {error.Message.TrimEnd('.')}.",
                $"Fix the cause, then run: holdfast recovery discard {Path}",
                error
            );
        }
    }

    public void Dispose() => _state.Dispose();

    private void RemoveIfEmpty()
    {
        try
        {
            Directory.Delete(Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is a mount point, or holds files that are not the recovery's.
        }
    }
}
