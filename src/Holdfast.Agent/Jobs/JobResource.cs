using Holdfast.Agent.Resources;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Jobs;

/// <summary>A job of one placement. What it does goes on beyond this object, at the node's desk: after a change in place there is another one.</summary>
internal sealed class JobResource(ResourceContext context) : IResource
{
    public TimeSpan? CheckInterval => null;

    private IJobDesk Desk => context.Jobs ?? throw ResourceFailure.Of("no-jobs", $"{context.Unit} is a job, which cannot run here.");

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        await Desk.TakeUpAsync(context, held, cancellationToken);
        return true; // What is held is a worker, and the job does not end with that.
    }

    public Task OnlineAsync(CancellationToken cancellationToken) => Desk.TakeUpAsync(context, held: null, cancellationToken);

    public Task OfflineAsync(CancellationToken cancellationToken) => context.Jobs is { } desk ? desk.PutDownAsync(context, cancellationToken) : Task.CompletedTask;

    public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);
}
