using System.Collections.Immutable;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;

namespace Holdfast.Agent.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RetentionScopeTests
{
    [Theory, InlineData(false, "silver"), InlineData(true, "gold silver")]
    public void A_policy_that_has_adopted_snapshots_is_told_what_every_other_policy_keeps(bool adopts, string told)
    {
        var history = PropertyValue.Of(new Dictionary<string, string> { ["5c657874d1e0"] = "2026-01-01T00:00:00Z" });
        var prune = Job("silver-prune", "prune", "silver", ("host", PropertyValue.Of("silver")));
        RoleSpec[] roles =
        [
            Job("gold", "backup", "gold"),
            Job("silver", "backup", "silver", adopts ? [(PolicyJobKeys.Adopted, history)] : []),
            prune,
        ];
        var view = ClusterView.Empty with
        {
            Roles = roles.ToImmutableSortedDictionary(
                role => role.Name,
                role => new Versioned<RoleSpec>(role, default)
            ),
        };

        var claims = RetentionScope.ClaimsFor(view, prune.Name, prune.Resources[0])!;

        Assert.Equal(told, string.Join(' ', claims.Select(claim => claim.Policy).Order()));
    }

    private static RoleSpec Job(
        string name,
        string kind,
        string policy,
        params (string Key, PropertyValue Value)[] more
    )
    {
        var keys = more.ToImmutableSortedDictionary(key => key.Key, key => key.Value)
            .Add("run", PropertyValue.Of(kind))
            .Add("vault", PropertyValue.Of("/vault"))
            .Add("password-file", PropertyValue.Of("/password"))
            .Add(PolicyJobKeys.Policy, PropertyValue.Of(policy));
        keys =
            kind == "prune"
                ? keys.Add("keep", PropertyValue.Of(new Dictionary<string, string> { ["last"] = "1" }))
                : keys.Add("paths", PropertyValue.Of(["/srv"]));
        return new()
        {
            Name = new(name),
            Resources =
            [
                new()
                {
                    Name = new("job"),
                    Type = "job",
                    Properties = keys,
                },
            ],
        };
    }
}
