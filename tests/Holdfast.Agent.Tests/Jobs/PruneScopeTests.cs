using System.Collections.Immutable;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public class PruneScopeTests
{
    [Theory, InlineData("backup", "/vault/", 0), InlineData("backup", "/other", 1), InlineData("check", "/vault", 1)]
    public void Apply_warns_of_a_prune_job_for_a_vault_that_no_job_backs_up_to(string kind, string vault, int count) =>
        Assert.Equal(count, PruneScope.Warnings(Job("prune", "/vault"), [Job(kind, vault)]).Count());

    private static RoleSpec Job(string kind, string vault)
    {
        var keys = ImmutableSortedDictionary<string, PropertyValue>
            .Empty.Add("run", PropertyValue.Of(kind))
            .Add("vault", PropertyValue.Of(vault));
        return new()
        {
            Name = new(kind),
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
