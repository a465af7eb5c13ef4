using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;

namespace Holdfast.Cli.Recoveries;

/// <summary>
/// <c>holdfast recovery discard</c>. The pin is removed before the state that names it, so an interrupted discard can
/// be repeated. A recovery that resumes instead pins its snapshots again.
/// </summary>
internal sealed class DiscardCommand
{
    private static readonly TimeSpan UnpinLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ClusterLimit = TimeSpan.FromMinutes(5);

    private readonly RecoveryClient _client = new();
    private readonly VaultAccess _access = new();
    private readonly Option<bool> _yes = new("--yes", "-y")
    {
        Description = "Delete its changes without asking. Required in a script, unless it is known to have none.",
    };
    private readonly Option<bool> _keepPin = new("--keep-pin")
    {
        Description = "Leave the pin in the vault, if the vault cannot be reached.",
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
        command._access.Vault.Description = "The vault of a stopped recovery. Default: the one it was started with.";
        var verb = new Verb(
            "discard",
            "Stop a recovery, delete its changes and remove its pin.",
            "holdfast recovery discard vm-3fa85f",
            "holdfast recovery discard /srv/iscsi-state --yes --password-file /etc/holdfast/vault.password"
        )
        {
            command._yes,
            command._keepPin,
            command._owner,
        };
        return command._access.AddTo(command._client.AddTo(verb)).Does(command.RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var name = run.Get(_client.Name);
        var list = await _client.ListAsync(run, cancellationToken);
        var isPath =
            name.Contains('/', StringComparison.Ordinal)
            || (Directory.Exists(name) && !list.Recoveries.Any(one => name == one.Name || name == one.Role));
        var recovery = isPath ? _client.FindRunningAt(list, name) : list.Find(name);
        if (recovery is not null)
            RequireOwner(run, recovery.StateDirectory, recovery.Name);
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
        if (recovery.MayHaveChanges)
            Confirm(run, recovery.Name, recovery.Status?.ChangedBytes);
        run.Agent.AnswerLimit = ClusterLimit;
        var request = new DiscardRecoveryRequest(recovery.MayHaveChanges || run.Get(_yes), run.Get(_keepPin));
        return await run.Agent.CallAsync(RecoveryApi.Discard.At(recovery.Id), request, cancellationToken);
    }

    private async Task<Done> DiscardRunningAsync(
        Invocation run,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        if (recovery.MayHaveChanges)
            Confirm(run, recovery.Name, recovery.Status?.ChangedBytes);
        var pin = await UnpinAsync(run, recovery.Id, recovery.Vault, AskRecoveryAsync);
        try
        {
            await RecoveryStopCommands.StopAsync(run, _client, recovery, cancellationToken);
        }
        catch (WaitTimeoutException error)
        {
            throw new WaitTimeoutException(error.Message + pin, "Close its open files, then repeat the command.");
        }

        using var stopped = StoppedRecovery.Open(recovery.StateDirectory);
        if (!recovery.MayHaveChanges && !run.Get(_yes) && stopped is not null && stopped.MeasureChanges() != 0)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.has-changes",
                $"The recovery {recovery.Name} was written to before it stopped, so its state is kept.{pin}",
                $"Start it again to pin its snapshots, or run: holdfast recovery discard {stopped.Path} --yes"
            );
        }

        var deleted = stopped?.Delete()
            ?? (recovery.Kind == RecoveryKind.InstantRestore ? "Its restored files are kept." : "It left no state.");
        return new($"Stopped {recovery.Name}. {deleted}{pin}");

        async Task<bool> AskRecoveryAsync()
        {
            await RecoveryLocations
                .Control(run)
                .SendAsync(recovery.Id, new RecoveryCommand.Unpin(), cancellationToken)
                .WaitAsync(UnpinLimit, run.Surroundings.Time, cancellationToken);
            return true;
        }
    }

    private async Task<Done> DiscardStoppedAsync(Invocation run, string path, CancellationToken cancellationToken)
    {
        using var stopped = StoppedRecovery.Open(path)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "recovery.not-found",
                $"{path} is neither the state directory of a recovery nor the target of an unfinished restore.",
                "'holdfast vault pins' lists the state directories."
            );
        RequireOwner(run, stopped.Path, stopped.Record.Name);
        var (record, changedBytes) = (stopped.Record, stopped.MeasureChanges());
        if (changedBytes != 0)
            Confirm(run, stopped.Path, changedBytes);
        var pin = await UnpinAsync(run, record.Id, record.Vault, OpenAndUnpinAsync);
        return new(stopped.Delete() + pin);

        async Task<bool> OpenAndUnpinAsync()
        {
            await using var vault = await _access.Connection.OpenAsync(
                run,
                VaultOf(run, record.Vault!),
                () => _access.PasswordAsync(run, cancellationToken),
                new() { Time = run.Surroundings.Time },
                cancellationToken
            );
            return await SnapshotPins.RemoveAsync(vault.Repository, record.Id, cancellationToken);
        }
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

    // The variable is used only for the same vault, because it may hold the credentials that the record lacks.
    private string VaultOf(Invocation run, string recorded) =>
        run.Get(_access.Vault)
        ?? (
            run.Surroundings.Environment("HOLDFAST_VAULT") is { } url
            && VaultPlace.Split(url).Place.TrimEnd('/') == recorded.TrimEnd('/')
                ? url
                : recorded
        );

    private void Confirm(Invocation run, string name, long? changedBytes)
    {
        if (!run.Get(_yes) && (run.Json || !run.Surroundings.CanAsk))
            throw RecoveryInfo.Unconfirmed(name, changedBytes);
        var changes = changedBytes is null ? "any changes it has" : $"{SizeText.Format(changedBytes)} of changes";
        Confirmation.Ask(run, _yes, $"Discard {name} and permanently delete {changes}?");
    }

    /// <returns>What happened to the pin, to append to the result.</returns>
    private async Task<string> UnpinAsync(Invocation run, string id, string? vault, Func<Task<bool>> remove)
    {
        if (vault is null)
            return "";
        if (run.Get(_keepPin))
            return $" The pin remains in {vault}. Remove it later: holdfast vault unpin {id}";
        try
        {
            return await remove() ? $" Removed the pin from {vault}." : $" The vault had no pin {id}.";
        }
        catch (Exception error) when (error is TimeoutException or (HoldfastException and not UsageException))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.unpin-failed",
                $"The pin {id} cannot be removed from {vault}: {error.Message.TrimEnd('.')}. No changes were deleted.",
                "Fix the access to the vault, or use --keep-pin (keepPin in the request).",
                error
            );
        }
    }
}
