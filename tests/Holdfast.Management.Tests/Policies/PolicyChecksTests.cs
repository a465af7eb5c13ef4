using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyChecksTests
{
    private static readonly Policy Plain = Gold with { Verification = new(), Rto = null, Vaults = ["far"] };

    [Theory]
    [InlineData(null, "a")]
    [InlineData("b", "b")]
    [InlineData("a", "b", "b")]
    public void A_directory_is_pruned_and_verified_on_a_node_that_has_it(
        string? itemNode,
        string expected,
        params string[] required
    )
    {
        var policy = Gold with
        {
            Things =
            [
                new()
                {
                    Kind = ThingKind.Tree,
                    Name = "/srv/data",
                    Node = itemNode,
                },
            ],
            Schedule = Gold.Schedule with { Required = [.. required], Preferred = [] },
        };

        var compiled = PolicyCompiler.Compile(policy, [Office with { Node = "a" }], PolicySamples.Inventory, Schema);

        var jobs = compiled.Jobs.Where(job => job.Purpose is "prune" or "proof");
        Assert.Equal([expected, expected], jobs.Select(job => job.Role.PossibleOwners.Single().Value));
    }

    [Fact]
    public void The_directory_of_a_roles_item_is_pruned_and_verified_where_the_role_runs()
    {
        var compiled = PolicyCompiler.Compile(Gold, [Office with { Node = "a" }], PolicySamples.Inventory, Schema);

        var jobs = compiled.Jobs.Where(job => job.Purpose is "prune" or "proof");
        Assert.Equal(["files", "files"], jobs.Select(job => job.Role.Affinity.Single().Role.Value));
    }

    [Fact]
    public void Each_vault_gets_one_daily_check_that_reads_and_heals_from_the_others()
    {
        var policy = Plain with { Things = [new() { Kind = ThingKind.Node, Name = "*" }], Vaults = ["office", "far"] };

        var checks = Compile(policy).Jobs.Where(job => job.Purpose == "check").ToList();

        Assert.Equal(
            [("far", "30d", Office.Location), ("office", "30d", Far.Location)],
            checks.Select(job => (job.Vault, OptionsOf(job).ReadPeriod, OptionsOf(job).HealFrom.Single().Location))
        );
        Assert.All(checks, job => Assert.EndsWith(" * * *", job.Role.Resources[0].Text("schedule")));
    }

    [Theory]
    [InlineData("s3:https://s3.example/b", null, null, "95M", "at most 100 MB a day")]
    [InlineData("s3:https://s3.example/b", "every 1h", null, null, "may cost money")]
    [InlineData("s3:https://s3.example/b", null, "4%", "4%", null)]
    [InlineData("/srv/far", null, "none", null, null)]
    [InlineData("/srv/far", "off", null, null, "is off")]
    public void Reading_can_be_chosen_and_is_small_where_it_costs_money(
        string location,
        string? check,
        string? read,
        string? subset,
        string? warning
    )
    {
        var policy = Plain with
        {
            Verification = new() { CheckWhen = check, CheckRead = read },
        };

        var compiled = PolicyCompiler.Compile(
            policy,
            [Far with { Location = location }],
            PolicySamples.Inventory,
            Schema
        );

        var options = OptionsOf(compiled.Jobs.Single(job => job.Purpose == "check"));
        Assert.Equal((subset, null), (options.Subset, options.ReadPeriod));
        Assert.Matches(warning ?? "^$", string.Concat(compiled.Warnings));
    }

    [Fact]
    public void During_an_upgrade_an_existing_policy_gets_a_check_that_every_release_can_run()
    {
        var compiled = PolicyCompiler.Compile(
            Plain with
            {
                Vaults = ["office", "far"],
            },
            [Office, Far],
            PolicySamples.Inventory,
            Schema,
            canHeal: false
        );
        var jobs = compiled.Jobs.ToLookup(job => job.Purpose == "check");

        var added = PolicySamples.Missing(compiled, [.. jobs[false].Select(job => job.Role)]);

        Assert.Equal(["check", "check"], added.Select(job => job.Purpose));
        Assert.All(jobs[true], job => Assert.True(OptionsOf(job) is { Subset: null, ReadPeriod: null, HealFrom: [] }));
    }

    [Theory]
    [InlineData("b", "b")]
    [InlineData(null, "a")]
    [InlineData("evicted", "a")]
    public void The_check_of_a_directory_runs_on_its_access_node_or_with_the_backups(string? access, string node)
    {
        var policy = Plain with { Things = [new() { Kind = ThingKind.Node, Name = "a" }], Vaults = ["office"] };

        var jobs = PolicyCompiler
            .Compile(policy, [Office with { Node = access }], PolicySamples.Inventory, Schema)
            .Jobs;

        Assert.Equal(node, jobs.Single(job => job.Purpose == "check").Role.PossibleOwners.Single().Value);
    }

    [Fact]
    public void Policies_share_a_default_check_only_while_it_runs_and_does_the_same()
    {
        var silver = Compile(Plain with { Name = "silver" });

        Assert.False(NeedsOwnBeside(Plain));
        Assert.True(NeedsOwnBeside(Plain with { Suspended = true }));
        Assert.True(NeedsOwnBeside(Plain with { Verification = new() { CheckRead = "none" } }));
        Assert.True(NeedsOwnBeside(Plain with { Vaults = ["office"] }));
        Assert.Single(PolicyPlan.PreviewAll([Compile(Plain), silver], []).SelectMany(preview => preview.Jobs), job =>
            job.Purpose == "check"
        );

        bool NeedsOwnBeside(Policy other) =>
            PolicySamples.Missing(silver, Applied(other)).Any(job => job.Purpose == "check");
    }

    private static CheckJob OptionsOf(PolicyJob job) => (CheckJob)JobKinds.OptionsOf(job.Name, job.Role.Resources[0])!;
}
