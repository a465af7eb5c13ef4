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

    /// <param name="policies">The IDs of the policies that change.</param>
    /// <param name="before">All present roles.</param>
    /// <param name="after">All roles after the change.</param>
    public ClaimChanges(
        IReadOnlyList<string> policies,
        string vault,
        IEnumerable<RoleSpec> before,
        IEnumerable<RoleSpec> after
    )
    {
        _before = ClaimsOf(before);
        Query = new(Job: null, policies, ClaimsOf(after));

        List<RetentionClaim> ClaimsOf(IEnumerable<RoleSpec> roles) =>
            RetentionClaims.Of(roles.Where(role => policies.Contains(PolicyPlan.PolicyIdOf(role))), location =>
                location.TrimEnd('/') == vault.TrimEnd('/')
            );
    }

    public RetentionQuery Query { get; }

    /// <summary>Gets whether the change can affect any snapshot.</summary>
    public bool HasEffect => !_before.Select(Describe).ToHashSet().SetEquals(Query.Claims!.Select(Describe));

    /// <summary>Gets whether a point that is kept now could expire, whatever the vault holds.</summary>
    public bool KeepsLess =>
        _before.Exists(old =>
            Query.Claims!.FirstOrDefault(next => (next.Policy, next.Host) == (old.Policy, old.Host)) is { } next
                ? RetentionChange.Lowers(RulesOf(old), RulesOf(next))
                    || (next.HasLogs, next.KeepsAllLog) != (old.HasLogs, old.KeepsAllLog)
                : old.IsDatabase
        );

    /// <summary>Returns the roles as they are once a batch has been applied.</summary>
    public static IEnumerable<RoleSpec> After(PolicyBatch batch, IEnumerable<RoleSpec> roles) =>
        After(
            roles,
            batch.Compiled.SelectMany(
                policy => policy.Jobs,
                (_, job) => batch.HasDigests ? JobDigest.Add(job.Role) : job.Role
            ),
            batch.Retiring
        );

    public static IEnumerable<RoleSpec> After(
        IEnumerable<RoleSpec> roles,
        IEnumerable<RoleSpec> written,
        IEnumerable<string> deleted
    ) => written.UnionBy(roles.ExceptBy(deleted, role => role.Name.Value), role => role.Name);

    private static PolicyRetention RulesOf(RetentionClaim claim) =>
        claim.IsPaused ? new() : new() { Keep = claim.Keep.ToImmutableSortedDictionary() };

    // A pause belongs to the prune job, and ends when another job replaces that.
    private static string Describe(RetentionClaim claim) =>
        $"{claim.Policy} {claim.Host} {claim.PruneJob} {claim.IsPaused} {claim.HasLogs} {claim.KeepsAllLog} "
        + $"{string.Join(' ', claim.Keep)} {string.Join(' ', claim.Adopted)}";
}
