using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>One live migration in the cluster store, which is all that its two nodes use to coordinate.</summary>
/// <param name="first">The placement in which this node found it.</param>
/// <param name="isInherited">Whether an earlier agent may have worked on it.</param>
internal sealed class MigrationAttempt(MigrationServices services, Placement first, bool isInherited)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    public long Id { get; } = first.Migration!.Id;

    public RoleName Role => first.Role;

    public Epoch SourceEpoch => first.Epoch;

    public NodeName Source => first.Owner!.Value;

    public NodeName Target => first.Migration!.Target;

    public bool IsInherited => isInherited;

    public ClusterView View => services.Feed.Current!.View;

    public Placement Placement => View.Placements.GetValueOrDefault(Role).Value ?? Placement.Unplaced(Role);

    public LiveMigration? Current => Placement.Attempt(Id);

    public string TargetAddress => View.Nodes[Target].Value.Address;

    /// <summary>Runs steps side by side until one of them ends, or the attempt does.</summary>
    /// <returns>Why the attempt must fail; null if no step failed.</returns>
    public async Task<string?> RunAsync(Func<CancellationToken, Task>[] steps, CancellationToken cancellationToken)
    {
        if (isInherited)
            return $"the agent of {services.Node} restarted";

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] running =
        [
            WaitUntilAsync(() => Current?.IsPending() != true, over.Token),
            .. steps.Select(step => step(over.Token)),
        ];
        var ended = await Task.WhenAny(running);
        await over.CancelAsync();
        await Task.WhenAll(running)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return ended.Exception?.InnerException is { } error ? $"on {services.Node}, {error.Message}" : null;
    }

    public async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (var state = services.Feed.Current; !condition(); state = services.Feed.Current)
            await services.Feed.WaitForNewsAsync(state, cancellationToken);
    }

    /// <summary>Commits a change of the placement, and retries until the view shows that it no longer applies.</summary>
    /// <returns>The placement that this call is known to have written, if any.</returns>
    public async Task<Placement?> CommitAsync(Func<Placement, Placement?> change, CancellationToken cancellationToken)
    {
        Placement? written = null;
        while (
            View is var view && view.Placements.TryGetValue(Role, out var judged) && change(judged.Value) is { } next
        )
        {
            try
            {
                var outcome = await services.Registry.PutAsync(
                    RegistryKeys.Placement(Role),
                    next,
                    RegistryJson.Default.Placement,
                    judged.Revision,
                    cancellationToken
                );
                written = outcome is CommitOutcome.Committed ? next : written;
                if (outcome is CommitOutcome.Unknown)
                    await Task.Delay(RetryPause, services.Time, cancellationToken);
                await services.Feed.SeeAsync(outcome, view, cancellationToken);
            }
            catch (StoreUnavailableException)
            {
                await Task.Delay(RetryPause, services.Time, cancellationToken);
            }
        }

        return written;
    }

    /// <summary>Records the failure, unless the attempt has ended otherwise. Returns once the view shows its end.</summary>
    public async Task FailAsync(string? error, CancellationToken cancellationToken)
    {
        if (error is null)
            return;

        var failed = await CommitAsync(
            placement => MigrationRules.Fail(placement, Id, error, services.Time.GetUtcNow()),
            cancellationToken
        );
        if (failed?.History[0].Because is { } because)
            services.Journal.Add(
                "role.migration-failed",
                because.Sentence,
                Role.Value,
                epoch: SourceEpoch.ToString(),
                because: because.Rule
            );
    }
}
