using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Agent.Syncs;

/// <summary>Compares a sync with what its endpoints have, for <c>sync test</c>, an apply and its dry run.</summary>
internal sealed class SyncPreflight(SyncTrials trials, TimeProvider time)
{
    private const string MoveFirst =
        "A new endpoint would pass this one's files on unchecked. Move it first, and add endpoints in a later apply.";

    // For all syncs of a file together. A client waits 30 seconds for an apply.
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromSeconds(10);

    /// <summary>Tests a sync's endpoints, and adds what an apply would say about its configuration.</summary>
    public async Task<SyncTestResult> TestAsync(
        RoleSpec sync,
        SyncRelations relations,
        CancellationToken cancellationToken
    )
    {
        var findings = relations.Findings(sync).ToLookup(found => found.Endpoint.Name, found => found.Check);
        return SyncTestResult.Of([
            .. from test in (await TestEndpointsAsync(sync, cancellationToken)).Endpoints
            select test with
            {
                Checks = [.. test.Checks, .. findings[test.Endpoint]],
            },
        ]);
    }

    /// <summary>Tests the syncs that an apply changes, and returns a warning for each check that fails.</summary>
    /// <exception cref="HoldfastException">An account cannot open its state, or a hold would be bypassed.</exception>
    public async Task<IReadOnlyList<string>> CheckChangesAsync(
        IReadOnlyList<(RoleSpec? Before, RoleSpec After)> changes,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(ApplyLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        List<SpecProblem> refusals = [];
        List<string> warnings = [];
        foreach (var (before, sync) in changes)
        {
            try
            {
                either.Token.ThrowIfCancellationRequested();
                foreach (var test in (await TestEndpointsAsync(sync, either.Token)).Endpoints)
                {
                    var path = SyncRelations.PathOf(sync, test.Endpoint);
                    foreach (var check in test.Checks.Where(check => !check.Passed))
                    {
                        // An endpoint may well be away or not prepared yet, and the brake asks before it acts.
                        if (check.Name == SyncCheck.State)
                            refusals.Add(new(path, check.Message));
                        else if (
                            check.Name == SyncCheck.Data
                            && SyncMemberships.ExposesMove(before, sync, test.Endpoint)
                        )
                            refusals.Add(new(path, $"{MoveFirst} {check.Message}"));
                        else
                            warnings.Add($"{path}: {check.Message}");
                    }
                }
            }
            catch (Exception error)
                when (error is HoldfastException or OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                var cause = timeout.IsCancellationRequested ? "The check took too long." : error.Message;
                warnings.Add(
                    $"syncs.{sync.Name}: its endpoints were not checked. {cause} Run 'holdfast sync test {sync.Name}'."
                );
            }
        }

        return refusals.Count > 0 ? throw DeclarationErrors.Of(refusals) : warnings;
    }

    private async Task<SyncTestResult> TestEndpointsAsync(RoleSpec sync, CancellationToken cancellationToken) =>
        SyncFeature.Require((await trials.RunAsync(sync, SyncOperation.Test, cancellationToken)).Test);
}
