using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;
using static Holdfast.Configuration.ResourceProperties;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyCopyTests
{
    private const string Database = "{ database: orders, node: a, server: { data: /pg, spool: /spool } }";

    private static readonly PolicyVault Cloud = new("cloud", "rest:https://192.0.2.1/v", "/etc/cloud");

    [Fact]
    public void A_copy_reads_the_first_vault_and_has_its_own_retention_and_check()
    {
        var jobs = Compile("{ vault: cloud, window: 22:00-06:00, retention: { keep: { monthly: 12 } } }").Jobs;

        var (backup, copy) = (jobs.Single(job => job.Purpose == "backup"), jobs.Single(job => job.Purpose == "copy"));
        Assert.Equal(PolicySamples.Office.Location, copy.Role.Resources[0].Text("from-vault"));
        Assert.Equal(
            ["check", "copy", "prune"],
            jobs.Where(job => job.Vault == "cloud").Select(job => job.Purpose).Order()
        );
        var claim = Assert.Single(RetentionClaims.Of(jobs.Select(job => job.Role), place => place == Cloud.Location));
        Assert.Equal((backup.Name, "12"), (claim.Host, Assert.Single(claim.Keep).Value));
    }

    [Fact]
    public void A_copy_adopts_what_the_first_vault_has_adopted_but_an_existing_one_waits_for_a_person()
    {
        var before = Compile("{ vault: cloud }");
        var adoption = new Adoption("office", "old", DateTimeOffset.UnixEpoch);

        var after = Compile(
            "{ vault: cloud }",
            histories: ItemHistories.Empty.Adopt("gold", before.Things[0].Key, adoption)
        );

        var claims = RetentionClaims.Of(after.Jobs.Select(job => job.Role), place => place == Cloud.Location);
        Assert.Equal(["old"], Assert.Single(claims).Adopted.Keys);
        var changes = JobReconciliation.Of(after, [.. before.Jobs.Select(job => job.Role)], canUpdate: true);
        Assert.Contains(changes.HeldUpdates, job =>
            job.Name.Value == after.Jobs.Single(one => one.Purpose == "copy").Name
        );
    }

    [Theory]
    [InlineData("{ vault: cloud }", true)]
    [InlineData("{ vault: cloud, retention: {} }", true)]
    [InlineData("{ vault: cloud, retention: { keep: { monthly: 12 } } }", false)]
    public void A_copy_gets_the_log_unless_its_rules_would_keep_none(string copy, bool hasLogs)
    {
        var compiled = Compile(copy, Database);

        var claims = RetentionClaims.Of(compiled.Jobs.Select(job => job.Role), place => place == Cloud.Location);
        Assert.Equal(hasLogs, Assert.Single(claims).HasLogs);
        Assert.Equal(!hasLogs, compiled.Warnings.Any(warning => warning.Field == "copies[0].retention.keep"));
    }

    [Theory]
    [InlineData("{ vault: office }", "copies[0].vault")]
    [InlineData("{ schedule: every 1h }", "copies[0].vault")]
    [InlineData("{ vault: cloud, schedule: sometimes }", "copies[0].schedule")]
    [InlineData("{ vault: cloud, window: late }", "copies[0].window")]
    [InlineData("{ vault: cloud, bandwidth: fast }", "copies[0].bandwidth")]
    [InlineData("{ vault: cloud, rpo: 1s }", "copies[0].rpo")]
    [InlineData("{ vault: cloud, keep: { last: 1 } }", "copies[0].keep")]
    [InlineData("{ vault: cloud, retention: { keep: { last: 0 } } }", "copies[0].retention.keep")]
    public void A_mistake_in_a_copy_is_reported_with_its_key(string copy, string key)
    {
        var (_, problems, _) = PolicyText.Check(Yaml(copy), "gold.yaml", PolicySamples.Schema);

        Assert.EndsWith(key, Assert.Single(problems).Path);
    }

    [Theory]
    [InlineData("{ vault: cloud, retention: {} }")]
    [InlineData("{ vault: cloud, schedule: every 6h, window: [22:00-06:00], bandwidth: 1MiB, rpo: 8d }")]
    public void A_copy_is_written_as_it_was_read(string copy)
    {
        var policy = Read(Yaml(copy));

        Assert.Equivalent(policy.Copies, Read(PolicyText.Write(policy)).Copies, strict: true);
    }

    [Fact]
    public void Lower_retention_in_a_copy_counts_as_lower_retention()
    {
        var (inherits, keepsAll) = (Read(Yaml("{ vault: cloud }")), Read(Yaml("{ vault: cloud, retention: {} }")));

        Assert.True(RetentionChange.Lowers(keepsAll, inherits));
        Assert.False(RetentionChange.Lowers(inherits, keepsAll));
    }

    private static string Yaml(string copy, string item = "{ directory: /srv/data, node: a }") =>
        $$"""
            kind: Policy
            name: gold
            items: [{{item}}]
            vaults: [office]
            copies: [{{copy}}]
            schedule: 0 2 * * *
            retention: { keep: { within: 14d } }
            """;

    private static Policy Read(string yaml) => Assert.Single(PolicyText.Read(yaml, "gold.yaml").Policies);

    private static CompiledPolicy Compile(
        string copy,
        string item = "{ directory: /srv/data, node: a }",
        ItemHistories? histories = null
    )
    {
        PolicyVault[] vaults = [PolicySamples.Office, Cloud];
        var compiled = PolicyCompiler.Compile(
            Read(Yaml(copy, item)),
            vaults,
            PolicySamples.Inventory,
            PolicySamples.Schema,
            histories: histories
        );
        Assert.Empty(compiled.Problems);
        return compiled;
    }
}
