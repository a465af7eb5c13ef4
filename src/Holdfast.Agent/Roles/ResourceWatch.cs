using System.Threading.Channels;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Store;

namespace Holdfast.Agent.Roles;

/// <summary>Looks at the resources of a run by their probes and checks, and answers with inputs of its machine.</summary>
/// <param name="context">What every run shares.</param>
/// <param name="warrant">In whose name command probes run.</param>
/// <param name="inputs">Where answers go.</param>
/// <param name="machine">What the run knows now.</param>
internal sealed class ResourceWatch(RoleRunContext context, Warrant warrant, ChannelWriter<RoleInput> inputs, Func<RoleMachine> machine)
{
    private static readonly TimeSpan StartingProbePause = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan TellPause = TimeSpan.FromMinutes(1);

    private readonly System.Collections.Concurrent.ConcurrentDictionary<(ResourceName, ProbeSpec), string> _probeOutput = new();
    // Most programs answer sooner; who waits for one that does not wants to know what it does not do.
    private static readonly TimeSpan SlowStart = TimeSpan.FromSeconds(5);
    private readonly System.Collections.Concurrent.ConcurrentDictionary<ResourceName, IResource> _watched = new();
    private long? _toldUnseen;

    /// <summary>Waits until every probe that a start waits for passes.</summary>
    public async Task UntilReadyAsync(ResourceRun run, CancellationToken cancellationToken)
    {
        var (begun, told) = (context.Time.GetTimestamp(), false);
        while (true)
        {
            var changed = run.Changed;
            var spec = run.Spec;
            foreach (var probe in spec.Probes.Where(probe => probe.Purpose != ProbePurpose.Liveness))
            {
                while (!changed.IsCancellationRequested && await AskAsync(spec, probe, cancellationToken) is not { Passed: true } and var answer)
                {
                    run.LastProblem = $" ({answer?.Reason ?? "the probe could not run"})";
                    if (!told && context.Time.GetElapsedTime(begun) >= SlowStart)
                    {
                        told = true;
                        context.Journal.Add("resource.slow", $"{spec.Name} has started but has not passed its probe yet{run.LastProblem}.", warrant.Role, spec.Name.Value);
                    }

                    await context.Time.PauseUntilAsync(StartingProbePause, changed, cancellationToken);
                    cancellationToken.ThrowIfCancellationRequested();
                }
            }

            if (!changed.IsCancellationRequested) return; // Else other probes may have to pass now.
        }
    }

    /// <summary>Watches until the resource failed (true) or its declaration changed.</summary>
    public async Task<bool> WatchAsync(ResourceRun run, CancellationToken changed, CancellationToken stopped)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(changed, stopped);
        var (spec, resource) = (run.Spec, run.Resource);
        _watched[spec.Name] = resource;
        var watches = spec.Probes.Where(probe => probe.Purpose != ProbePurpose.Readiness).Select(probe => ProbeUntilFailedAsync(spec, probe, round.Token)).ToList();
        watches.Add(WatchReadinessAsync(spec, round.Token));
        if (resource.CheckInterval is { } interval) watches.Add(CheckUntilFailedAsync(run, interval, round.Token));
        else if (run.IsSettling) watches.Add(SettleAsync(run, round.Token));
        if (spec.Idle is { } idle) watches.Add(AskWhetherIdleAsync(spec, idle, round.Token));
        watches.Add(NeverAsync(round.Token));
        try
        {
            var failure = await await Task.WhenAny(watches);
            inputs.TryWrite(new RoleInput.Failed(spec.Name, failure));
            run.Stop.Cancel();
            return true;
        }
        catch (OperationCanceledException) when (changed.IsCancellationRequested && !stopped.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            _watched.TryRemove(spec.Name, out _);
            round.Cancel();
            foreach (Task watch in watches) await watch.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>For a resource without a check: the leash reports its exit, which cancels this wait.</summary>
    private async Task<string> SettleAsync(ResourceRun run, CancellationToken cancellationToken)
    {
        await Task.Delay(Settling.Time, context.Time, cancellationToken);
        MarkSettled(run);
        return await NeverAsync(cancellationToken);
    }

    private void MarkSettled(ResourceRun run)
    {
        run.IsSettling = false;
        inputs.TryWrite(new RoleInput.Settled(run.Spec.Name));
    }

    private async Task<string> NeverAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, context.Time, cancellationToken);
        return "";
    }

    private async Task<string> ProbeUntilFailedAsync(ResourceSpec spec, ProbeSpec probe, CancellationToken cancellationToken)
    {
        var (failures, noticed) = (0, false);
        while (true)
        {
            await Task.Delay(probe.Interval, context.Time, cancellationToken);
            var asked = context.Time.GetTimestamp();
            if (await AskAsync(spec, probe, cancellationToken) is not { } answer) continue;
            if (answer.Reason is not { } problem || OnlyWaited(asked) || WaitsForVolume()
                || await IsUpgradingAsync(cancellationToken))
            {
                failures = 0;
                if (noticed) Notice(spec.Name, null, ref noticed);
            }
            else if (++failures >= probe.Threshold)
            {
                var failure = failures == 1 ? problem : $"{problem}, {failures} times in a row";
                if (!machine().Observing) return failure;
                if (!noticed) Notice(spec.Name, failure, ref noticed);
            }
        }
    }

    /// <summary>Tells when the resource is not ready, by whichever of its readiness probes, and when it is again. Never ends by itself.</summary>
    private async Task<string> WatchReadinessAsync(ResourceSpec spec, CancellationToken cancellationToken)
    {
        var problems = new Dictionary<ProbeSpec, string?>();
        // What was not ready by the probes of an earlier declaration is asked anew by these.
        if (machine().Cells.TryGetValue(spec.Name, out var cell) && !cell.IsReady) inputs.TryWrite(new RoleInput.Readiness(spec.Name, null));
        await Task.WhenAll(spec.Probes.Where(probe => probe.Purpose == ProbePurpose.Readiness).Select(WatchAsync).Append(NeverAsync(cancellationToken)));
        return "";

        async Task WatchAsync(ProbeSpec probe)
        {
            for (var failures = 0; ;)
            {
                await Task.Delay(probe.Interval, context.Time, cancellationToken);
                if (await AskAsync(spec, probe, cancellationToken) is not { Reason: var problem }) continue;
                failures = problem is null ? 0 : failures + 1;
                if (failures is > 0 && failures < probe.Threshold) continue;
                if (problems.GetValueOrDefault(probe) == problem) continue;
                problems[probe] = problem;
                inputs.TryWrite(new RoleInput.Readiness(spec.Name, problems.Values.FirstOrDefault(other => other is not null)));
            }
        }
    }

    private async Task<string> CheckUntilFailedAsync(
        ResourceRun run, TimeSpan interval, CancellationToken cancellationToken)
    {
        var (name, resource, noticed) = (run.Spec.Name, run.Resource, false);
        while (true)
        {
            await Task.Delay(run.IsSettling ? Settling.Time : interval, context.Time, cancellationToken);
            var asked = context.Time.GetTimestamp();
            if (await LookAsync(name, async () => new ProbeOutcome(await resource.CheckAsync(cancellationToken))) is not { Reason: var problem }) continue;
            if (problem is null && run.IsSettling) MarkSettled(run);
            if (problem is not null && (OnlyWaited(asked) || WaitsForVolume())) continue;
            if (problem is not null && !machine().Observing) return problem;
            if (problem is not null != noticed) Notice(name, problem, ref noticed);
        }
    }

    /// <summary>Whether a question since then may have waited for a disk that was held still for a rehearsal: a service must not be restarted for one.</summary>
    private bool OnlyWaited(long since) => context.Freezes?.WasHeldSince(new RoleName(warrant.Role!), since) == true;

    /// <summary>Whether I/O on one of the role's shared volumes is frozen. A restart would only wait too.</summary>
    private bool WaitsForVolume() => machine().Spec.SharedVolumes.Any(volume => context.MountReportOf(volume) is { IsWaiting: true });

    /// <summary>Whether a package upgrade has stopped a service of the role, which any probe may depend on.</summary>
    private async Task<bool> IsUpgradingAsync(CancellationToken cancellationToken)
    {
        foreach (var resource in _watched.Values)
        {
            if (await resource.IsUpgradingAsync(cancellationToken)) return true;
        }

        return false;
    }

    /// <summary>Asks whether anybody uses the resource; idle is what was so for as many times in a row as the threshold says.</summary>
    private async Task<string> AskWhetherIdleAsync(ResourceSpec spec, ProbeSpec probe, CancellationToken cancellationToken)
    {
        var (passed, idle) = (0, false);
        inputs.TryWrite(new RoleInput.Idled(spec.Name, false)); // What another declaration's probe said is not this one's word.
        while (true)
        {
            await Task.Delay(probe.Interval, context.Time, cancellationToken);
            passed = await AskAsync(spec, probe, cancellationToken) is { Passed: true } ? Math.Min(passed + 1, probe.Threshold) : 0;
            if (passed == probe.Threshold == idle) continue;
            idle = !idle;
            inputs.TryWrite(new RoleInput.Idled(spec.Name, idle));
        }
    }

    private void Notice(ResourceName resource, string? problem, ref bool noticed)
    {
        noticed = problem is not null;
        inputs.TryWrite(new RoleInput.Noticed(resource, problem));
    }

    private Task<ProbeOutcome?> AskAsync(ResourceSpec spec, ProbeSpec probe, CancellationToken cancellationToken) => LookAsync(spec.Name, async () =>
    {
        var runAs = probe.Kind == ProbeKind.Command ? await RunAs.OpenAsync(spec, context.Node, context.Secrets, cancellationToken) : RunAs.Of(spec, context.Node);
        var asked = new ProbeContext { Leash = context.Leash, Warrant = warrant, Unit = $"{warrant.Role}/{spec.Name}", RunAs = runAs, OnResult = result => LogFailure(spec.Name, probe, runAs, result) };
        return await context.Probes.AskAsync(probe, asked, cancellationToken);
    });

    /// <summary>A starting resource is probed many times a second, so repeated output is logged once.</summary>
    private void LogFailure(ResourceName resource, ProbeSpec probe, RunAs runAs, RunResult result)
    {
        var output = result.ExitCode == 0 ? "" : result.Output;
        if (_probeOutput.GetValueOrDefault((resource, probe)) != output) context.Logs?.AppendOutput($"{warrant.Role}/{resource}", output, runAs.Redact);
        _probeOutput[(resource, probe)] = output;
    }

    /// <summary>
    /// Looks once; null when this agent could not, because it has no descriptor left, say. That tells nothing of the resource, which must not be restarted or
    /// moved for it: whatever the agent ran out of, every role on the node would go at once.
    /// </summary>
    private async Task<ProbeOutcome?> LookAsync(ResourceName resource, Func<Task<ProbeOutcome>> look)
    {
        try
        {
            // A suspended resource fails every probe, which says nothing about its health.
            var asked = context.Clock.Now;
            if (context.WasSuspendedSince(asked)) return null;
            var outcome = await look();
            return context.WasSuspendedSince(asked) ? null : outcome;
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or LeashRefusedException or HoldfastException { Code: not SecretReferences.UnavailableCode }))
        {
            if (_toldUnseen is not { } told || context.Time.GetElapsedTime(told) > TellPause)
            {
                _toldUnseen = context.Time.GetTimestamp();
                context.Journal.Add("resource.unseen", $"The health check for {resource} could not run: {exception.Message.TrimEnd('.')}. This does not count as a failure and will be retried.", warrant.Role, resource.Value);
            }

            return null;
        }
    }
}
