using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Histories;

/// <summary>Has a node count, in the vault itself, what a change of policies or a prune job would remove.</summary>
internal sealed class RetentionPreviews(
    AgentLink agent,
    PolicyDesk policies,
    VaultDesk vaults,
    VaultWatch probes,
    ClusterFollower follower,
    FormatGuard format,
    TimeProvider time
)
{
    // A change must not wait long for a vault that is away. A request for the count alone has no limit.
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AdviceLimit = TimeSpan.FromSeconds(7);

    /// <summary>Counts what applying a batch does. An invalid one does nothing.</summary>
    public async Task<RetentionEffects> OfBatchAsync(PolicyBatch? batch, CancellationToken token)
    {
        if (batch is null || batch.Previews.Any(preview => !preview.Problems.IsEmpty))
            return RetentionEffects.None;
        var roles = await policies.RolesAsync(token);
        return await OfChangeAsync(batch.Compiled, roles, [.. ClaimChanges.After(batch, roles)], token);
    }

    /// <summary>Counts what a change of some policies' jobs does in each vault that it affects.</summary>
    /// <param name="after">All roles after the change.</param>
    public async Task<RetentionEffects> OfChangeAsync(
        IReadOnlyList<CompiledPolicy> changed,
        IReadOnlyList<RoleSpec> before,
        IReadOnlyList<RoleSpec> after,
        CancellationToken token
    )
    {
        List<string> ids = [.. changed.Select(policy => policy.Id)];
        var affected =
            from vault in vaults.All.DistinctBy(vault => vault.Location)
            let changes = new ClaimChanges(ids, vault.Location, before, after)
            where changes.HasEffect
            select CountAsync(vault, changes);
        var all = await Task.WhenAll(affected);
        return new([.. all.SelectMany(one => one.Reports)], [.. all.SelectMany(one => one.Sentences)]);

        async Task<RetentionEffects> CountAsync(VaultRecord vault, ClaimChanges changes)
        {
            var limit = changes.KeepsLess ? ChangeLimit : AdviceLimit;
            using var timeout = new CancellationTokenSource(limit, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
            try
            {
                var report = await AskAsync(vault, NodeOf(vault, after), changes.Query, either.Token);
                var lowers = changes is { KeepsLess: true, Query.Claims.Count: > 0 };
                return RetentionEffects.Of(report, lowers, changed, [.. NodeNames]);
            }
            catch (Exception error) when (error is HoldfastException or OperationCanceledException)
            {
                token.ThrowIfCancellationRequested();
                var isLate = error is OperationCanceledException;
                var cause = isLate ? $"The vault did not answer within {Durations.Format(limit)}." : error.Message;

                // A new policy may be applied before its vault exists.
                var mayExpire = changes.KeepsLess || (isLate && changes.Query.Claims!.Any(claim => claim.IsActive));
                return mayExpire ? new([], [RetentionText.Uncounted(vault.Name, cause)]) : RetentionEffects.None;
            }
        }
    }

    /// <summary>Lists what a prune job would forget now.</summary>
    /// <exception cref="HoldfastException">Code <c>job.not-found</c>, or what the vault says.</exception>
    public async Task<RetentionReport> OfJobAsync(string name, CancellationToken token)
    {
        var info = (await agent.CallAsync(JobApi.Get.At(name), token)).Job;
        var job = (await policies.RolesAsync([name], token)).Select(PolicyJobKeys.JobOf).FirstOrDefault();
        if (job?.Text("run") != "prune")
            throw new HoldfastException(ErrorKind.NotFound, "job.not-found", $"There is no prune job {name}.");

        var location = job.Text("vault")!;
        var known = vaults.All.FirstOrDefault(vault => vault.Location == location);
        var shown = known?.Name ?? VaultPlace.Split(location).Place;
        var vault = new VaultRecord(shown, location, job.Text("password-file")!, known?.Node);
        return await AskAsync(vault, info.Owner, new(name), token);
    }

    public IEnumerable<string> NodeNames => follower.Status?.Nodes.Select(node => node.Name) ?? [];

    /// <summary>
    /// The node that has a directory vault: its own, or else one that a policy's job on it is bound to.
    /// </summary>
    public static string? NodeOf(VaultRecord vault, IEnumerable<RoleSpec> roles) =>
        vault.Node
        ?? roles
            .Where(role => !VaultPlace.IsOnServer(vault.Location) && PolicyPlan.PolicyOf(role) is not null)
            .Where(role => PolicyJobKeys.VaultOf(role) == vault.Location)
            .SelectMany(role => role.PossibleOwners, (_, node) => node.Value)
            .FirstOrDefault();

    /// <param name="node">Null for the vault's own, or any that is up.</param>
    /// <exception cref="HoldfastException">Code <c>format.not-yet</c>, or what the vault says.</exception>
    public async Task<RetentionReport> AskAsync(
        VaultRecord vault,
        string? node,
        RetentionQuery query,
        CancellationToken token
    )
    {
        await format.RequireAsync("A preview of retention", token, PolicyJobKeys.SinceFormat);
        await RequireReachableAsync(vault, token);
        var request = new LookRequest(LookKind.Retention) { Retention = query };
        var report = await vaults.LookAsync(RetentionHelpers.Preview, vault, node, request, token);
        return report with
        {
            Vault = vault.Name,
            Unmanaged = [.. report.Unmanaged.Select(history => history with { Vault = vault.Name })],
        };
    }

    // A listing would retry for many minutes if the vault's server is down.
    private async Task RequireReachableAsync(VaultRecord vault, CancellationToken token)
    {
        if (!VaultPlace.IsOnServer(vault.Location) || vaults.All.All(known => known.Name != vault.Name))
            return;
        await probes.ProbeAsync(vault.Name, token);
        if (probes.Unreachable([vault.Name]) is [var (_, reason)])
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vault.unreachable",
                reason,
                "See 'holdfast vault list'."
            );
    }
}
