using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Retention;

namespace Holdfast.Management.Histories;

/// <summary>What some policies keep in one vault before and after a change of their jobs. Pure.</summary>
internal sealed class ClaimChanges
{
    private readonly List<RetentionClaim> _before;
    private readonly bool _changesMisdirected;

    /// <param name="policies">The IDs of the policies that change.</param>
    /// <param name="before">All present roles.</param>
    /// <param name="after">All roles after the change.</param>
    /// <param name="registered">The locations of all registered vaults.</param>
    public ClaimChanges(
        IReadOnlyList<string> policies,
        string vault,
        IEnumerable<RoleSpec> before,
        IEnumerable<RoleSpec> after,
        IReadOnlyCollection<string>? registered = null
    )
    {
        _before = ClaimsOf(before);
        Query = new(Job: null, policies, ClaimsOf(after));

        // A job at a former location still keeps a database's shared backups in the vault that has moved.
        _changesMisdirected = MisdirectedIn(before).Except(MisdirectedIn(after)).Any();

        IEnumerable<string> MisdirectedIn(IEnumerable<RoleSpec> roles) =>
            RetentionClaims
                .Of(roles.Where(role => policies.Contains(PolicyPlan.PolicyIdOf(role))), location =>
                    registered?.Contains(location) == false
                )
                .Where(claim => claim.IsDatabase)
                .Select(Describe);

        List<RetentionClaim> ClaimsOf(IEnumerable<RoleSpec> roles) =>
            RetentionClaims.Of(roles.Where(role => policies.Contains(PolicyPlan.PolicyIdOf(role))), location =>
                location.TrimEnd('/') == vault.TrimEnd('/')
            );
    }

    public RetentionQuery Query { get; }

    /// <summary>Gets whether the change can affect any snapshot.</summary>
    public bool HasEffect =>
        _changesMisdirected || !_before.Select(Describe).ToHashSet().SetEquals(Query.Claims!.Select(Describe));

    /// <summary>Gets whether a point that is kept now could expire, whatever the vault holds.</summary>
    public bool KeepsLess =>
        _before.Exists(old =>
            Query.Claims!.FirstOrDefault(next => (next.Policy, next.Host) == (old.Policy, old.Host)) is { } next
                ? RetentionChange.Lowers(RulesOf(old), RulesOf(next)) || next.HasLogs != old.HasLogs
                : old.IsDatabase
        );

    /// <summary>
    /// Asks what is unmanaged in a vault. A job that waits at a former location still manages its snapshots there.
    /// </summary>
    public static RetentionQuery QueryUnmanaged(
        IEnumerable<CompiledPolicy> policies,
        string vault,
        IReadOnlyCollection<RoleSpec> roles
    )
    {
        var redirected = (
            from job in policies.SelectMany(policy => policy.Jobs)
            where LocationOf(job.Role) == vault
            join role in roles on job.Name equals role.Name.Value
            where LocationOf(role) != vault
            select JobDigest.WithKeys(role, JobDigest.KeysOf(role).SetItem("vault", PropertyValue.Of(vault)))
        ).ToList();
        List<string> ids = [.. redirected.Select(PolicyPlan.PolicyIdOf).OfType<string>().Distinct()];
        return new ClaimChanges(ids, vault, roles, After(roles, redirected, [])).Query;

        static string? LocationOf(RoleSpec role) => JobDigest.KeysOf(role).GetValueOrDefault("vault")?.Text;
    }

    /// <summary>Returns the roles as they are once a batch has been applied.</summary>
    public static IEnumerable<RoleSpec> After(PolicyBatch batch, IEnumerable<RoleSpec> roles) =>
        After(roles, batch.Compiled.SelectMany(policy => policy.Jobs, (_, job) => job.Role), batch.Retiring);

    public static IEnumerable<RoleSpec> After(
        IEnumerable<RoleSpec> roles,
        IEnumerable<RoleSpec> written,
        IEnumerable<string> deleted
    ) => written.UnionBy(roles.ExceptBy(deleted, role => role.Name.Value), role => role.Name);

    private static PolicyRetention RulesOf(RetentionClaim claim) =>
        claim.IsPaused ? new() : new() { Keep = claim.Keep.ToImmutableSortedDictionary() };

    // A pause belongs to the prune job, and ends when another job replaces that.
    private static string Describe(RetentionClaim claim) =>
        $"{claim.Policy} {claim.Host} {claim.PruneJob} {claim.IsPaused} {claim.HasLogs} {string.Join(' ', claim.Keep)} "
        + string.Join(' ', claim.Adopted);
}
