using Holdfast.Agent.Resources.Processes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The resource of an instance <c>role@node</c>. It is online while its keeper runs.</summary>
internal sealed class MemberResource(ResourceContext context, MemberSlot slot, MemberServices services) : IResource
{
    public TimeSpan? CheckInterval => null;

    /// <summary>Stops a member's postmaster by a fast shutdown when no keeper runs.</summary>
    public static Task StopServerAsync(ResourceContext context, CancellationToken cancellationToken)
    {
        var unit = $"{context.Role.Name.Role.On(context.Node)}/{context.Resource.Name}";
        _ = SignalNames.TryParse("INT", out var signal);
        return context
            .Leash.StopAsync(unit, signal, context.Resource.StopTimeout, cancellationToken)
            .AsEffectOf("stop-failed", $"{unit} could not be stopped");
    }

    public Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        slot.Keeper ??= new MemberKeeper(context, slot, services, held.Tag);
        return Task.FromResult(true);
    }

    public Task OnlineAsync(CancellationToken cancellationToken)
    {
        slot.Keeper ??= new MemberKeeper(context, slot, services, heldTag: null);
        return Task.CompletedTask;
    }

    public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        if (slot.Keeper is not { } keeper)
        {
            await StopServerAsync(context, cancellationToken);
            return;
        }

        // A shutdown releases the role and the instance together, and the primary's clean stop needs the keeper.
        if (slot.Term is { } term)
        {
            await term
                .Ended.WaitAsync(context.Resource.StopTimeout * 2, context.Time, cancellationToken)
                .ConfigureAwait(
                    ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing
                );
            term.Fail($"its member on {context.Node} was stopped");
        }

        await keeper.StopAsync(cancellationToken);
        slot.Keeper = null;
        await keeper.DisposeAsync();
    }
}
