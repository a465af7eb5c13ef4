using System.CommandLine;
using Holdfast.Blocks.State;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;
using Holdfast.Workers.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary>
/// <c>holdfast recovery discard</c>. It stops the recovery, deletes the state and only then removes the pin, so that
/// an interruption never leaves data that depends on an unpinned snapshot.
/// </summary>
internal sealed class DiscardCommand
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly RecoveryClient _client = new();
    private readonly VaultAccess _access = new();
    private readonly Option<bool> _yes = new("--yes", "-y")
    {
        Description = "Do not ask. A script needs it if the recovery may have changes or serves an image file.",
    };
    private readonly Option<bool> _keepPin = new("--keep-pin")
    {
        Description = "Leave the pin in the vault, if the vault cannot be reached.",
    };
    private readonly Option<bool> _force = new("--force")
    {
        Description = "Discard an iSCSI target although an initiator is logged in or holds a reservation.",
    };

    private readonly Option<string?> _owner = Arguments.Text(
        "--name",
        "Discard only if the directory belongs to the recovery with this name.",
        "NAME"
    );

    public static Verb Create()
    {
        var command = new DiscardCommand();
        command._client.Name.Description = "The recovery's name, ID or role, or its state or target directory.";
        command._access.Selector.Vault.Description =
            "The vault of a stopped recovery. Default: the one it was started with.";
        var verb = new Verb(
            "discard",
            "Stop a recovery, delete its changes and remove its pin.",
            "holdfast recovery discard vm-3fa85f",
            "holdfast recovery discard /srv/iscsi-state --yes --password-file /etc/holdfast/vault.password"
        )
        {
            command._yes,
            command._keepPin,
            command._force,
            command._owner,
        };
        return command._access.AddTo(command._client.AddTo(verb)).Destructive().Does(command.RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var name = run.Get(_client.Name);
        var list = await _client.ListUntilAsync(
            run,
            found =>
                found.Has(name)
                || (name.Length > 0 && _client.FindRunningAt(found, name) is not null)
                || StateDirectory.Exists(name),
            cancellationToken
        );
        var isPath =
            name.Contains('/', StringComparison.Ordinal)
            || (Directory.Exists(name) && !list.Recoveries.Any(one => name == one.Name || name == one.Role));
        var recovery = isPath ? _client.FindRunningAt(list, name) : list.Find(name);
        if (recovery is not null)
            RequireOwner(run, recovery.StateDirectory, recovery.Name);
        if (recovery is not null && !run.Get(_force))
            RecoveryInfo.RequireNoInitiators(recovery.Name, recovery.Status?.Initiators);
        if (run.IsDryRun)
        {
            DryRun.Show(run, recovery is null ? PreviewStopped(run, name) : PreviewRunning(run, recovery));
            return;
        }

        run.Report.Done(
            recovery is null ? await DiscardStoppedAsync(run, name, cancellationToken)
            : _client.IsDirect(recovery) ? await DiscardRunningAsync(run, recovery, cancellationToken)
            : await DiscardInClusterAsync(run, recovery, cancellationToken)
        );
    }

    private async Task<Done> DiscardInClusterAsync(
        Invocation run,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        var isConfirmed = ConfirmIfNeeded(run, recovery);
        var request = new DiscardRecoveryRequest(isConfirmed, run.Get(_keepPin), run.Get(_force));
        var done = await run.Agent.CallAsync(RecoveryApi.Discard.At(recovery.Id), request, cancellationToken);
        return new(done.Message + KeptDisks(recovery));
    }

    private async Task<Done> DiscardRunningAsync(
        Invocation run,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        ConfirmIfNeeded(run, recovery);
        var deleteChanges = recovery.Status?.ChangedBytes != 0 || run.Get(_yes);
        try
        {
            var reply = await run.Recoveries()
                .Control.SendAsync(
                    recovery.Id,
                    new RecoveryCommand.Discard(deleteChanges, run.Get(_keepPin), run.Get(_force)),
                    cancellationToken
                )
                .WaitAsync(Limit, run.Surroundings.Time, cancellationToken);
            await RecoveryStopCommands.WaitUntilStoppedAsync(run, _client, recovery, cancellationToken);
            return new($"Stopped {recovery.Name}. {reply.Message}{KeptDisks(recovery)}");
        }
        catch (TimeoutException)
        {
            throw new WaitTimeoutException(
                $"The recovery {recovery.Name} is not discarded after {Durations.Format(Limit)}.",
                $"The discard continues. Look for problems: holdfast recovery show {recovery.Name}"
            );
        }
    }

    private string[] PreviewRunning(Invocation run, RecoveryInfo recovery)
    {
        WarnOfMirror(run, recovery.Name, recovery.HasMirror());
        var changedBytes = recovery.MayHaveChanges ? recovery.Status?.ChangedBytes : 0;
        return
        [
            $"Would stop {RecoveryPreviews.Describe(recovery)}.{KeptDisks(recovery)}",
            RecoveryPreviews.Discard(
                recovery.StateDirectory,
                changedBytes,
                recovery.Kind == RecoveryKind.InstantRestore,
                recovery.Vault is not null && !run.Get(_keepPin)
            ) + recovery.DescribeUnsaved(),
        ];
    }

    private string[] PreviewStopped(Invocation run, string path)
    {
        using var stopped = OpenStopped(path);
        RequireDiscardable(run, stopped);
        WarnOfMirror(run, stopped.Record.Name, stopped.HasMirror);
        var removesPin = stopped is { Record.Vault: not null, IsUnpinned: false } && !run.Get(_keepPin);
        return
        [
            RecoveryPreviews.Discard(
                stopped.Path,
                stopped.MeasureChanges(),
                stopped.Record.Kind == "instant-restore",
                removesPin
            ) + stopped.DescribeUnsaved(),
        ];
    }

    private static StoppedRecovery OpenStopped(string path) =>
        StoppedRecovery.Open(path)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "recovery.not-found",
            $"{path} is neither the state directory of a recovery nor the target of an unfinished restore.",
            "'holdfast vault pins' lists the state directories."
        );

    private async Task<Done> DiscardStoppedAsync(Invocation run, string path, CancellationToken cancellationToken)
    {
        using var stopped = OpenStopped(path);
        RequireDiscardable(run, stopped);
        var (record, changedBytes) = (stopped.Record, stopped.MeasureChanges());
        WarnOfMirror(run, stopped.Record.Name, stopped.HasMirror);
        if (changedBytes != 0)
            Confirm(run, stopped.Path, changedBytes, stopped.DescribeUnsaved());
        if (record.Vault is not { } location || stopped.IsUnpinned)
            return new(Delete());
        var pin = new PinRemoval(record.Id, location, run.Surroundings.Time);
        if (run.Get(_keepPin))
            return new(Delete() + pin.KeptMessage);

        await using var vault = await pin.CheckAsync(() => _access.OpenRecordedAsync(run, location, cancellationToken));
        await pin.CheckAsync(() => SnapshotPins.ListAsync(vault.Repository, cancellationToken));
        return new(
            await pin.RemoveAsync(Delete(), token => SnapshotPins.RemoveAsync(vault.Repository, record.Id, token))
        );

        string Delete()
        {
            var result = stopped.Delete();
            if (record.Kind == "instant-restore")
                run.Recoveries().DeleteLog(record.Id);
            return result;
        }
    }

    private void RequireDiscardable(Invocation run, StoppedRecovery stopped)
    {
        RequireOwner(run, stopped.Path, stopped.Record.Name);
        if (!run.Get(_force))
            RecoveryInfo.RequireNoInitiators(run.Get(_owner) ?? stopped.Path, stopped.ListInitiators());
    }

    private void RequireOwner(Invocation run, string directory, string owner)
    {
        if (run.Get(_owner) is not { } expected || expected == owner)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.other-owner",
            $"The state in {directory} belongs to the recovery {owner}, not to {expected}, so it is kept.",
            $"To delete it anyway, run on that machine: holdfast recovery discard {directory}"
        );
    }

    private static string KeptDisks(RecoveryInfo recovery) =>
        string.Concat(
            from disk in recovery.Status?.Disks ?? []
            where !disk.HasOverlay
            select $" The data of disk {disk.Number} stays in {disk.Path}."
        );

    /// <returns>Whether the user has confirmed the discard.</returns>
    private bool ConfirmIfNeeded(Invocation run, RecoveryInfo recovery)
    {
        var (kept, changedBytes) = (KeptDisks(recovery), recovery.Status?.ChangedBytes);
        WarnOfMirror(run, recovery.Name, recovery.HasMirror());
        if (recovery.MayHaveChanges && changedBytes != 0)
        {
            Confirm(run, recovery.Name, changedBytes, recovery.DescribeUnsaved());
            return true;
        }

        if (kept.Length == 0)
            return run.Get(_yes);
        var effect = $"Discarding {recovery.Name} stops it.{kept}";
        if (recovery.Status?.Disks?.Any(disk => disk.HasOverlay) == true)
            effect += " Any changes to its other disks are deleted.";
        if (!CanConfirm(run))
            throw new HoldfastException(ErrorKind.Conflict, "recovery.unconfirmed", effect, "To continue, use --yes.");
        Confirmation.Ask(run, _yes, $"{effect} Continue?");
        return true;
    }

    private static void WarnOfMirror(Invocation run, string name, bool hasMirror)
    {
        if (hasMirror)
            run.Report.Warn(RecoveryInfo.UnfinishedMirror(name));
    }

    private void Confirm(Invocation run, string name, long? changedBytes, string unsaved)
    {
        var changes = changedBytes is null ? "any changes it has" : $"{SizeText.Format(changedBytes)} of changes";
        if (!CanConfirm(run))
            throw RecoveryInfo.Unconfirmed(name, changes, unsaved, "To confirm, use --yes.");
        Confirmation.Ask(run, _yes, $"{unsaved} Discard {name} and permanently delete {changes}?".TrimStart());
    }

    private bool CanConfirm(Invocation run) => Confirmation.IsPossible(run, _yes);
}
