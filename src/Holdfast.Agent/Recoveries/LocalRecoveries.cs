using System.Text.Json;
using Holdfast.Agent.Events;
using Holdfast.Agent.Logins;
using Holdfast.Agent.Looks;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Recoveries;

/// <summary>The recoveries on this node. The agent uses their control sockets and never touches their data.</summary>
internal sealed class LocalRecoveries(string runDirectory, VaultLogins logins, EventJournal journal, TimeProvider time)
{
    // Long enough for a refusal, such as a wrong disk number, to become the response.
    private static readonly TimeSpan BackupStartLimit = TimeSpan.FromSeconds(2);

    private readonly RecoveryControl _control = RecoveryControl.In(runDirectory);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, RecoveryBackup> _backups = [];

    public async Task<NodeRecoveries> ListAsync(CancellationToken cancellationToken)
    {
        var survey = await _control.SurveyAsync(time, cancellationToken);
        lock (_lock)
        {
            foreach (var (id, backup) in _backups)
            {
                var exists = survey.Running.Any(status => status.Id == id) || survey.Unresponsive.Contains(id);
                if (!exists && backup.State != RecoveryBackupState.Running)
                    _backups.Remove(id);
            }

            return new(survey, _backups.ToDictionary());
        }
    }

    public async Task<RecoveryReply> SendAsync(NodeCommand request, CancellationToken cancellationToken)
    {
        try
        {
            return await _control
                .SendAsync(request.Id, request.Command, cancellationToken)
                .WaitAsync(OwnCommand.Limit, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.timeout",
                $"The recovery {request.Id} did not reply within {Durations.Format(OwnCommand.Limit)}.",
                "The command may still take effect. Check with 'holdfast recovery show'."
            );
        }
    }

    /// <summary>Starts a backup that outlives the request.</summary>
    public async Task<RecoveryBackup> StartBackupAsync(NodeBackup request)
    {
        var (id, disk, continueChain) = request;
        var started = new RecoveryBackup(
            disk,
            time.GetUtcNow(),
            RecoveryBackupState.Running,
            $"Backing up disk {disk}."
        );
        lock (_lock)
        {
            if (_backups.GetValueOrDefault(id)?.State == RecoveryBackupState.Running)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recovery.backup-running",
                    $"A backup of the recovery {id} is already running.",
                    "Wait until it has finished."
                );
            }

            _backups[id] = started;
        }

        var running = BackUpAsync(id, new(disk, continueChain), started);
        await Task.WhenAny(running, Task.Delay(BackupStartLimit, time));
        return running.IsCompleted ? await running : started;
    }

    /// <summary>Only FUSE mounts count: the files of a finished restore need no server.</summary>
    public static Task<DirectoryUser[]> FindUsersAsync(NodeUsage request) =>
        Task.Run<DirectoryUser[]>(() =>
            RecoveryMounts.FindMounted(request.Directories) is { Count: > 0 } mounted
                ? [.. DirectoryUsers.Find(mounted, request.ExemptUnits)]
                : []
        );

    /// <summary>Runs <c>holdfast recovery discard</c>, which checks for changes again after the stop.</summary>
    public async Task<Done> DiscardAsync(NodeDiscard request, CancellationToken cancellationToken)
    {
        if (request.MountPoint is { } mountPoint)
            RecoveryMounts.RemoveIfDefault(mountPoint);
        string[] arguments =
        [
            .. (string[])["recovery", "discard", "--json", "--local", "--run-dir", runDirectory],
            .. request.Options.DiscardChanges ? (string[])["--yes"] : [],
            .. request.Options.KeepPin ? (string[])["--keep-pin"] : [],
            .. request.Options.Force ? (string[])["--force"] : [],
            .. Option("--name", request.Name),
            .. Option("--vault", request.Vault),
            .. Option("--password-file", request.PasswordFile),
            .. Option("--cacert", request.CertificateAuthority),
            "--",
            request.Target,
        ];
        var answer = await OwnCommand.RunAsync(arguments, logins, time, cancellationToken);
        return JsonSerializer.Deserialize(answer, ApiJson.Default.Done)!;

        static string[] Option(string name, string? value) => value is null ? [] : [name, value];
    }

    private async Task<RecoveryBackup> BackUpAsync(string id, RecoveryCommand.Backup command, RecoveryBackup backup)
    {
        try
        {
            var reply = await _control.SendAsync(id, command, CancellationToken.None);
            var message = reply.Message ?? $"Saved snapshot {reply.Snapshot}.";
            backup = backup with
            {
                State = RecoveryBackupState.Completed,
                Message = message,
                Snapshot = reply.Snapshot,
            };
            return backup;
        }
        catch (HoldfastException error)
        {
            var message = $"The backup of disk {backup.Disk} failed: {error.Message} {error.Hint}".TrimEnd();
            backup = backup with { State = RecoveryBackupState.Failed, Message = message };
            throw;
        }
        finally
        {
            lock (_lock)
                _backups[id] = backup;
            journal.Add("recovery.backup-ended", $"Recovery {id}: {backup.Message}");
        }
    }
}
