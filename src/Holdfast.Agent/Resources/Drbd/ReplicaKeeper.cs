using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Carries out <see cref="ReplicaRules"/> for one DRBD device, one plan at a time.</summary>
internal sealed class ReplicaKeeper(ReplicaServices services, int port) : IDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SecretLimit = TimeSpan.FromSeconds(3);

    /// <summary>How long an error lasts before it is reported. A demotion fails while udev reads the device.</summary>
    private static readonly TimeSpan ProblemDelay = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _turn = new(1);
    private (long Incarnation, long SeenAt)? _expiry;
    private (string Message, long Since)? _problem;
    private bool _wasDetachedIntact;

    public DrbdDevice Device { get; } = new(services.Module, port);

    private ResyncGuard Guard => field ??= new(Device);

    private ReplicaPlanner Planner => field ??= new(services, Device);

    private ReplicaUpkeep Upkeep => field ??= new(services, Device);

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var hasActed = false;
            try
            {
                await ExclusivelyAsync(async () => hasActed = await KeepAsync(stop), stop);
            }
            catch (StoreUnavailableException)
            {
                // The cluster's status reports it. Frozen I/O stays frozen.
            }

            if (!hasActed)
                await services.Time.PauseAsync(Poll, stop);
        }
    }

    /// <summary>Returns when the device is primary.</summary>
    /// <param name="run">Runs the promotion through the leash.</param>
    /// <param name="reportWaiting">Receives the reason for a retry.</param>
    /// <exception cref="HoldfastException">Code <c>resource.disk-outdated</c>.</exception>
    public Task PromoteAsync(
        string name,
        Func<string[], Task> run,
        Action<string> reportWaiting,
        CancellationToken stop
    ) =>
        ExclusivelyAsync(
            async () =>
            {
                while (true)
                {
                    var view = services.Store.View;
                    if (Observe(view, ReplicaIntent.Promote) is not { Own.State: ReplicaState.Current } facts)
                        throw LocalReplicas.NotCurrent(services.Node, name);
                    try
                    {
                        var mayAct = view.OwnerOfDisk(name) == services.Node;
                        if (mayAct && IsStale(facts))
                            await RemoveAsync(stop);
                        else if (await RecordFailedWriteAsync(view, facts, stop))
                            reportWaiting($"a write to replicated disk {name} has failed");
                        else if (mayAct && ReplicaRules.IsPromoted(facts))
                            return;
                        else if (
                            mayAct
                            && await Planner.PlanAsync(view, facts, stop) is { } plan
                            && await ApplyAsync(view, facts, plan, run, stop)
                        )
                            continue;
                    }
                    catch (Exception error) when (DrbdModule.IsDeviceError(error) || error is StoreUnavailableException)
                    {
                        reportWaiting($"promoting replicated disk {name}: {error.Message}");
                    }

                    await services.Time.PauseAsync(Poll, stop);
                }
            },
            stop
        );

    /// <summary>Demotes an unmounted device, so that the next owner can keep the connection.</summary>
    public Task DemoteAsync(CancellationToken stop) =>
        ExclusivelyAsync(
            async () =>
            {
                for (
                    var attempt = 0;
                    attempt < 4 && Device.Read() is { IsPrimary: true, IsSuspended: false };
                    attempt++
                )
                {
                    try
                    {
                        await Device.DemoteAsync(stop);
                    }
                    catch (Exception error) when (DrbdModule.IsDeviceError(error))
                    {
                        // The loop retries and reports it. The next owner does not depend on it.
                        await services.Time.PauseAsync(Poll, stop);
                    }
                }
            },
            stop
        );

    /// <summary>Runs work on the device while no plan is carried out.</summary>
    public async Task ExclusivelyAsync(Func<Task> work, CancellationToken stop)
    {
        await _turn.WaitAsync(stop);
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Takes down a device whose copy was deleted or replaced. The caller has the turn.</summary>
    public async Task RemoveAsync(CancellationToken stop)
    {
        if (Device.CopyId is null)
            return;
        await Device.DisconnectAsync(stop);
        if (Device.Read() is { IsSuspended: true } && await IntentAsync(isOwner: false, stop) == ReplicaIntent.Abandon)
            await Device.AbortAsync(stop);
        await Device.DownAsync(stop);
    }

    /// <summary>Ends this node's segment of a comparison, if it is in the way. The caller has the turn.</summary>
    public Task StopVerifyingAsync(CancellationToken stop) =>
        Observe(services.Store.View, ReplicaIntent.Keep) is { } facts
            ? Upkeep.StopVerifyingAsync(facts, stop)
            : Task.CompletedTask;

    public void Dispose()
    {
        Guard.Dispose();
        _turn.Dispose();
    }

    private bool IsStale(ReplicaFacts facts) => facts.Drbd is not null && Device.CopyId != facts.Own.Id;

    private ReplicaFacts? Observe(ClusterView view, ReplicaIntent intent) =>
        view.AllDisks().FirstOrDefault(disk => disk.Port == port && disk.On(services.Node) is not null) is { } disk
            ? new(disk, services.Node, Device.Read(), intent)
            {
                Now = services.Time.GetUtcNow(),
                PeerOwnsRole = view.OwnerOfDisk(disk.Name) == disk.PeerOf(services.Node).Node,
                WasDetachedIntact = _wasDetachedIntact,
                IsRewriting = view.IsRewritten(disk.Name),
                Format = view.Settings!.Format,
            }
            : null;

    private async Task<bool> KeepAsync(CancellationToken stop)
    {
        var view = services.Store.View;
        var facts = Observe(view, ReplicaIntent.Release);
        try
        {
            if (facts is not null && !IsStale(facts))
            {
                if (await StepAsync(view, facts, stop))
                    return true;
            }
            else if (facts is not null && Device.CopyId is null)
                throw DrbdModule.Failure($"{Device.DevicePath} was not configured by Holdfast.", "Take it down.");
            else if (
                view.Settings is not null
                && !view.Unreadable.Keys.Any(key => key.StartsWith(RegistryKeys.Disks, StringComparison.Ordinal))
            )
                await RemoveAsync(stop);
        }
        catch (Exception error) when (DrbdModule.IsDeviceError(error))
        {
            var message = $"{error.Message} {(error as HoldfastException)?.Hint}".TrimEnd();
            _problem = (message, _problem?.Since ?? services.Time.GetTimestamp());
        }

        await ReportProblemAsync(stop);
        return false;
    }

    private async Task<bool> StepAsync(ClusterView view, ReplicaFacts facts, CancellationToken stop)
    {
        if (await RecordFailedWriteAsync(view, facts, stop))
            return false;
        if (facts.Drbd is { IsPrimary: true } or { IsSuspended: true })
            facts = facts with { Intent = await IntentAsync(view.OwnerOfDisk(facts.Disk.Name) == services.Node, stop) };
        var verified = Upkeep.Verifier.Observe(facts);
        var plan =
            facts.Drbd is { Link: not DrbdLink.StandAlone } && Device.HasOtherPeer(facts.Own, facts.Peer)
                ? ReplicaPlan.Do(DrbdStep.Disconnect)
                : await Planner.PlanAsync(view, facts, stop) ?? (verified is null ? null : new(verified));
        if (plan is not null)
            return await ApplyAsync(view, facts, plan, command => services.Module.RunAsync(command, stop), stop);

        if (facts.Drbd is { Disk: > DrbdDisk.Diskless } drbd)
        {
            await Guard.FollowAsync(facts, drbd, stop);
            await Upkeep.RunAsync(facts, drbd, stop);
        }

        if (facts.Drbd is not null || facts.Own.State == ReplicaState.Failed)
            _problem = null;
        return false;
    }

    // DRBD acknowledged the write because the peer has it, so this copy must not be attached again as the current one.
    private async Task<bool> RecordFailedWriteAsync(ClusterView view, ReplicaFacts facts, CancellationToken stop)
    {
        if (!await Guard.DetachIfWriteFailedAsync(facts.Own, stop))
            return false;
        if (facts.Own.State == ReplicaState.Failed)
            Guard.ForgetFailure();
        else if (Device.Read() is not { HasData: true } and not { IsSuspended: true })
        {
            var next = facts.Disk.With(facts.Node, ReplicaState.Failed, facts.Now);
            await services.Store.TryCommitAsync(view, next.Name, next, stop);
            return true;
        }

        // Rule 4 lets a peer that has caught up take its place, and rule 6 must not wait for the store.
        return facts.Drbd?.Disk > DrbdDisk.Diskless;
    }

    private async Task<ReplicaIntent> IntentAsync(bool isOwner, CancellationToken stop)
    {
        var leash = await services.Leash.GetStateAsync(stop);
        if (!leash.Expired)
        {
            return isOwner ? ReplicaIntent.Keep
                : Disks.DiskResourceType.FindMount(Device.DevicePath) is null ? ReplicaIntent.Abandon
                : ReplicaIntent.Release;
        }

        if (_expiry?.Incarnation != leash.Incarnation)
            _expiry = (leash.Incarnation, services.Time.GetTimestamp());
        return ReplicaRules.IntentAfterExpiry(services.Time.GetElapsedTime(_expiry.Value.SeenAt));
    }

    private async Task<bool> ApplyAsync(
        ClusterView view,
        ReplicaFacts facts,
        ReplicaPlan plan,
        Func<string[], Task> promote,
        CancellationToken stop
    )
    {
        if (plan.Steps.Any(IsConnect))
            ReplicaSetup.RequireAddress(facts.Own.Address, port: 0);
        if (plan.Record is { } next && !await services.Store.TryCommitAsync(view, next.Name, next, stop))
            return false;
        foreach (var step in plan.Steps)
        {
            if (step == DrbdStep.Abort)
                _wasDetachedIntact |= facts.Drbd!.Disk == DrbdDisk.UpToDate;
            else if (step is DrbdStep.Attach or DrbdStep.Forget or DrbdStep.Invalidate)
            {
                _wasDetachedIntact = false;
                Planner.NoteAttempt();
            }

            await (
                step switch
                {
                    DrbdStep.Attach => Device.AttachAsync(facts.Disk, facts.Own, stop),
                    DrbdStep.Forget or DrbdStep.Invalidate => Device
                        .MetadataOf(facts.Own)
                        .ForgetAsync(step == DrbdStep.Invalidate, stop),
                    DrbdStep.Detach => Device.DetachAsync(stop),
                    DrbdStep.Connect => ConnectAsync(facts, discard: false, stop),
                    DrbdStep.ConnectDiscarding => ConnectAsync(facts, discard: true, stop),
                    DrbdStep.Disconnect => Device.DisconnectAsync(stop),
                    DrbdStep.Promote or DrbdStep.PromoteAlone or DrbdStep.PromoteForced => Device.PromoteAsync(
                        step,
                        promote
                    ),
                    DrbdStep.Resume => Device.ResumeAsync(stop),
                    DrbdStep.Abort => Device.AbortAsync(stop),
                    DrbdStep.Demote => Device.DemoteAsync(stop),
                    _ => Device.DownAsync(stop),
                }
            );
        }

        // DRBD gives a connection up at once if it cannot use the port, so the loop pauses.
        return !plan.Steps.Any(IsConnect);

        static bool IsConnect(DrbdStep step) => step is DrbdStep.Connect or DrbdStep.ConnectDiscarding;
    }

    private async Task ConnectAsync(ReplicaFacts facts, bool discard, CancellationToken stop)
    {
        try
        {
            var secret = await services.OpenSecret(stop).WaitAsync(SecretLimit, services.Time, stop);
            await Guard.PrepareAsync(facts, stop);
            await Device.ConnectAsync(facts, secret, discard, stop);
        }
        catch (TimeoutException)
        {
            throw new StoreUnavailableException("The replication secret could not be read in time.");
        }
    }

    private async Task ReportProblemAsync(CancellationToken stop)
    {
        if (_problem is { Since: var since } && services.Time.GetElapsedTime(since) < ProblemDelay)
            return;
        var view = services.Store.View;
        var disk = view.AllDisks().FirstOrDefault(disk => disk.Port == port);
        if (disk?.On(services.Node) is { } own && own.Problem != _problem?.Message)
            await services.Store.TryCommitAsync(
                view,
                disk.Name,
                disk.With(own.Node, own with { Problem = _problem?.Message }),
                stop
            );
    }
}
