using Holdfast.Agent.Resources.Processes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The role's own resource. It is online while the local member is the primary and admits clients.</summary>
internal sealed class PrimaryResource(ResourceContext context, MemberSlot slot) : IResource
{
    // Clients are still served during this checkpoint, and it leaves little for the one that stop-timeout limits.
    private static readonly TimeSpan CheckpointLimit = TimeSpan.FromMinutes(5);

    private readonly long _created = context.Time.GetTimestamp();

    public TimeSpan? CheckInterval => TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Gets a limit that is never reached. Recovery and the wait for a standby take as long as they take, and another
    /// node could do no better. The keeper reports a real failure.
    /// </summary>
    public TimeSpan? StartTimeout => context.Time.GetElapsedTime(_created) + TimeSpan.FromDays(1);

    public Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        Begin(isAdopted: true);
        return Task.FromResult(true);
    }

    public Task OnlineAsync(CancellationToken cancellationToken)
    {
        Begin(isAdopted: false);
        return Task.CompletedTask;
    }

    public async Task UntilReadyAsync(CancellationToken cancellationToken)
    {
        var term = slot.Term ?? throw new OperationCanceledException(cancellationToken);
        await Task.WhenAny(term.Admitted, term.Failed).WaitAsync(cancellationToken);
        if (term.Failure is { } failure)
            throw ResourceFailure.Of("primary-failed", failure);
    }

    /// <summary>Returns only when the primary has failed, so that a crash is handled at once.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        var term = slot.Term ?? throw new OperationCanceledException(cancellationToken);
        await term.Failed.WaitAsync(cancellationToken);
        return term.Failure;
    }

    public async Task PrepareReleaseAsync(CancellationToken cancellationToken)
    {
        if (slot is not { Term: { IsActive: true } term, Keeper: { } keeper })
            return;

        await keeper.CheckpointAsync(CheckpointLimit, cancellationToken); // Replication rule 14.

        // Once the address is gone, a client that waits for an answer would never learn that its session has ended.
        if (context.Role.Resources.All(one => one.Name == context.Resource.Name || IsAddress(one.Type)))
            await StepDownAsync(term, cancellationToken);
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        await StepDownAsync(slot.Term ?? new PrimaryTerm(context, isAdopted: true), cancellationToken);
        slot.Term = null;
    }

    private static bool IsAddress(string type) => type is "ip-address" or "network-name";

    private void Begin(bool isAdopted)
    {
        var term = slot.Term = new PrimaryTerm(context, isAdopted);
        if (slot.Keeper is { } keeper)
            keeper.Interrupt();
        else
            term.ReportWaiting($"waiting for its member on {context.Node}");
    }

    private async Task StepDownAsync(PrimaryTerm term, CancellationToken cancellationToken)
    {
        if (term.Ended.IsCompleted)
            return;

        term.BeginEnding();
        CleanStopRecorder? stopped = null;
        if (slot.Keeper is { } keeper)
            stopped = await keeper.StepDownAsync(term, cancellationToken);
        else if (term.MayBeWritable)
            await MemberResource.StopServerAsync(context, cancellationToken);

        // This unit tells the next agent that the server may be writable, so it goes last.
        await context.Leash.StopAsync(context.Unit, SignalNames.Kill, TimeSpan.Zero, cancellationToken);
        if (stopped is not null)
            await stopped.RecordAsync(cancellationToken);
        term.End();
        slot.Keeper?.Wake();
    }
}
