using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>
/// A recovery command under the leash. It is online once its control socket answers, and fails only when it exits:
/// a restart would fix neither a vault outage nor any other problem that it reports.
/// </summary>
internal sealed class RecoveryResource(ResourceContext context, RecoveryResourceType type) : IResource
{
    // Long enough for a large index, and for a vault outage never to use up the default restart limit.
    private static readonly TimeSpan DefaultStartTimeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromMilliseconds(500);

    private readonly string _tag = ResourceDigest.Of(type, context.Resource);
    private readonly string _logFile = ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name);

    public TimeSpan? CheckInterval => null;

    public TimeSpan? StartTimeout =>
        context.Resource.StartTimeout == ResourceSpec.DefaultStartTimeout ? DefaultStartTimeout : null;

    public int ProcessId { get; private set; }

    private ReplicaAttachment? Replica =>
        DiskRecords.NameServedBy(context.Resource) is { } name ? new(context, name, new(context)) : null;

    private List<string> MountPoints => [.. type.MountPointsOf(context.Resource).Select(mount => mount.Path)];

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) =>
        context.Started(held, _tag)
        && held.ProcessId > 0
        && await TryWaitUntilServingAsync(held.ProcessId, new RecoveryLog(_logFile), cancellationToken);

    // The process is announced only when it serves, so that an earlier exit is reported here, with its cause.
    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        await context.VerifyDataAsync(cancellationToken);
        if (Replica is { } replica)
            await replica.AttachAsync(cancellationToken);
        while (true)
        {
            var log = new RecoveryLog(_logFile);
            if (await TryWaitUntilServingAsync(await StartAsync(cancellationToken), log, cancellationToken))
                return;

            var error = log.LastError() ?? $"its process exited before it was ready; its output is in {log.Path}";
            if (log.LastErrorCode() is not ("vault.unreachable" or "lock.held"))
                throw ResourceFailure.Of("start-failed", error);
            context.ReportWaiting(error);
            await StopAsync(cancellationToken);
            await Task.Delay(RetryPause, context.Time, cancellationToken);
        }
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        // As for a disk: a backup that reads the mount must neither delay the stop nor continue without it.
        using var pausedJobs =
            context.Jobs is { } jobs && MountPoints is [var target, ..]
                ? await jobs.MakeRoomAsync(context.Role.Name, target, cancellationToken)
                : null;
        await StopAsync(cancellationToken);
        if (Replica is { } replica)
            await replica.DetachAsync(cancellationToken);
    }

    public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    private async Task<int> StartAsync(CancellationToken cancellationToken)
    {
        // Unlike a restore, the mount command does not create its directory.
        var prepare = type.Kind == RecoveryKind.Mount ? RecoveryMounts.CreateCommand(MountPoints[0]) : [];
        var request = new StartRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command =
            [
                .. prepare,
                Environment.ProcessPath!,
                .. type.ArgumentsOf(context.Role, context.Resource),
                $"--run-dir={context.RunDirectory}",
            ],
            Environment = await FindLoginAsync(cancellationToken),
            LogFile = _logFile,
            Tag = _tag,
            Revocations = RecoveryMounts.RevocationsFor(MountPoints, MountTable.Read()),
        };
        return await context
            .Leash.StartAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"{context.Unit} could not be started");
    }

    private Task StopAsync(CancellationToken cancellationToken) =>
        context
            .Leash.StopAsync(context.Unit, SignalNames.Terminate, context.Resource.StopTimeout, cancellationToken)
            .AsEffectOf("stop-failed", $"{context.Unit} could not be stopped");

    // In the environment, which only root can read.
    private async Task<string[]> FindLoginAsync(CancellationToken cancellationToken)
    {
        if (context.Logins is not { } find || type.SecretsOf(context.Resource) is not [_, ..] names)
            return [];
        while (true)
        {
            try
            {
                var (secrets, vault) = (
                    await find([.. names], cancellationToken),
                    context.Resource.Text("vault") ?? ""
                );
                return
                [
                    .. secrets.GetValueOrDefault(vault)?.ToVariables(vault) ?? [],
                    .. SealedPassword.VariablesOf(secrets),
                ];
            }
            catch (StoreUnavailableException)
            {
                context.ReportWaiting("the cluster store, which holds the vault's credentials, is unavailable");
                await Task.Delay(LongestPoll, context.Time, cancellationToken);
            }
        }
    }

    /// <returns>False if the process exited first.</returns>
    private async Task<bool> TryWaitUntilServingAsync(
        int processId,
        RecoveryLog log,
        CancellationToken cancellationToken
    )
    {
        var begun = context.Time.GetTimestamp();
        string? reported = null;
        while (!await IsServingAsync(cancellationToken))
        {
            var units = (await context.Leash.GetStateAsync(cancellationToken)).Units;
            if (!units.Any(unit => unit.Unit == context.Unit && unit.ProcessId == processId))
                return false;
            if (log.LastWarning() is { } warning && warning != reported)
                context.ReportWaiting(reported = warning);

            // Polling adds at most a twentieth to the time that the start takes.
            var pause = Math.Clamp(
                context.Time.GetElapsedTime(begun).Ticks / 20,
                ShortestPoll.Ticks,
                LongestPoll.Ticks
            );
            await Task.Delay(TimeSpan.FromTicks(pause), context.Time, cancellationToken);
        }

        ProcessId = processId;
        return true;
    }

    private async Task<bool> IsServingAsync(CancellationToken cancellationToken)
    {
        var survey = await RecoveryControl.In(context.RunDirectory).SurveyAsync(context.Time, cancellationToken);
        return survey.Running.Any(status => status.Name == RecoveryResourceType.NameOf(context.Role, context.Resource));
    }
}
