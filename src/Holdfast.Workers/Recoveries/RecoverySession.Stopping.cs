using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Workers.Recoveries;

// A running recovery discards itself, so the result does not depend on the client staying connected.
internal sealed partial class RecoverySession
{
    private static readonly TimeSpan VaultCheckLimit = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<Task<string>> _discarded = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private volatile RecoveryCommand.Discard? _discard;
    private volatile bool _isUnpinned;

    /// <summary>Gets or sets what runs before a control command stops the recovery. It throws to refuse.</summary>
    public Func<Task>? BeforeStopAsync { get; set; }

    /// <summary>Gets whether a discard is the reason for the stop.</summary>
    public bool IsDiscarding => _discard is not null;

    private PinRemoval Removal => new(Record.Id, Source.Vault.Backend.Location, Context.Time);

    /// <summary>Removes the pin, when nothing will be read from the snapshots again.</summary>
    public async Task UnpinAsync(CancellationToken cancellationToken)
    {
        if (_pin is null || State.Record is null)
            return;
        _pin.Release();
        await _pin.RemoveAsync(cancellationToken);
        _isUnpinned = true;
    }

    /// <summary>Removes the pin and the state of a recovery that has no changes and is not being served.</summary>
    /// <remarks>It can be repeated, and only warns, so that it never hides why a recovery failed to start.</remarks>
    public async Task DiscardAsync()
    {
        if (_pin is not null && State.Record is not null && !IsDiscarding)
            await FinishedRestore.TryUnpinAsync(Context, Record.Id, UnpinAsync);
        try
        {
            State.Delete();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Context.Warn($"The state directory {State.Path} was not removed: {error.Message}");
        }
    }

    private async Task StopAsync()
    {
        if (!Stopping.IsCancellationRequested && BeforeStopAsync is { } prepare)
            await prepare();
        await _stopping.CancelAsync();
    }

    private async Task<string> StopAndDiscardAsync(RecoveryCommand.Discard command, CancellationToken token)
    {
        if (_pin is not null && !_isUnpinned && !command.KeepPin)
        {
            await Removal.CheckAsync(() =>
                SnapshotPins.ListAsync(Source.Vault, token).WaitAsync(VaultCheckLimit, Context.Time, token)
            );
        }

        if (Stopping.IsCancellationRequested)
            throw AlreadyStopping();

        // Set first, because BeforeStopAsync may already end the recovery.
        _discard = command;
        try
        {
            await StopAsync();
        }
        catch
        {
            _discard = null;
            throw;
        }

        return await await _discarded.Task;
    }

    /// <summary>Runs a requested discard, once nothing is served any more. Its errors go to the client.</summary>
    private async Task CompleteDiscardAsync()
    {
        var result = _discard is { } command ? DeleteAsync(command) : Task.FromException<string>(AlreadyStopping());
        await Task.WhenAny(result);
        _discarded.SetResult(result);
    }

    private async Task<string> DeleteAsync(RecoveryCommand.Discard command)
    {
        var stopped = StoppedRecovery.Of(State);
        if (!command.DeleteChanges && stopped is not null && stopped.MeasureChanges() != 0)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.has-changes",
                $"The recovery {Name} was written to before it stopped, so its state and its pin are kept.",
                $"To delete them, run: holdfast recovery discard {stopped.Path} --yes"
            );
        }

        var deleted = stopped?.Delete()
            ?? (_request.Kind == RecoveryKind.InstantRestore ? "Its restored files are kept." : "It left no state.");
        if (_pin is not { } pin || _isUnpinned)
            return deleted;
        if (command.KeepPin)
            return deleted + Removal.KeptMessage;
        return await Removal.RemoveAsync(deleted, RemoveAsync);

        async Task<bool> RemoveAsync(CancellationToken token)
        {
            await pin.RemoveAsync(token);
            return true;
        }
    }

    private HoldfastException AlreadyStopping() =>
        new(
            ErrorKind.Conflict,
            "recovery.stopping",
            $"The recovery {Name} is already stopping. Nothing was deleted.",
            $"When it has stopped, run: holdfast recovery discard {State.Path}"
        );
}
