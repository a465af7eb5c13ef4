using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using Holdfast.Management.Policies.Kinds;
using Holdfast.Management.Tests.Coverage;
using static Holdfast.Configuration.ResourceProperties;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

/// <summary>A kind that the product does not have needs only its class, a value of the API and the catalog.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class NewKindTests
{
    private static readonly ItemKindCatalog Kinds = new([.. ItemKindCatalog.Default.All, new MailboxKind()]);

    [Fact]
    public void Its_key_is_read_validated_and_written()
    {
        var written = PolicyText.Write(Read("{ mailbox: sales, node: a }"), kinds: Kinds);

        Assert.Contains("mailbox: sales", written);
        Assert.Equal("sales", PolicyText.Read(written, "mail.yaml", Kinds).Policies[0].Things[0].Name);
        var problem = Assert.Single(PolicyText.Read(Yaml("{ mailbox: sales }"), "mail.yaml", Kinds).Problems);
        Assert.Equal("policies.mail.items[0].node", problem.Path);
    }

    [Fact]
    public void It_gets_jobs_and_retention()
    {
        var jobs = CompileMail().Jobs;

        Assert.Equal(["backup", "check", "prune"], jobs.Select(job => job.Purpose).Order());
        var backup = jobs.Single(job => job.Purpose == "backup");
        Assert.Equal("/var/mail/sales", Assert.Single(backup.Role.Resources[0].List("paths")));
        var claim = Assert.Single(RetentionClaims.Of(jobs.Select(job => job.Role), _ => true));
        Assert.Equal(("mail", backup.Name, "7"), (claim.Policy, claim.Host, claim.Keep["daily"]));
    }

    [Fact]
    public void Its_preview_names_the_stage_that_it_lacks() =>
        Assert.Contains(
            new("", "Recovery in place is not supported for mailbox sales on a. Import the restored messages."),
            CompileMail().Warnings
        );

    [Theory]
    [InlineData("/var/mail/sales", ComplianceState.Met)]
    [InlineData("/var/mail/support", ComplianceState.Broken)]
    public void It_gets_a_verdict(string backedUp, ComplianceState expected)
    {
        var (world, policy, item) = (new CoverageWorld(), Read("{ mailbox: sales, node: a }"), CompileMail().Things[0]);
        world.Job("nightly", "a", CoverageWorld.Far, "run=backup", "policy=mail", $"thing={item.Key}");
        world.PolicyItems.Add((policy, item));
        world.Snapshot(paths: [backedUp]);
        ThingFacts facts = new()
        {
            Policy = policy,
            Thing = item,
            Copies = [new("far", "nightly", [], [], null, null, CanMove: false)],
            Since = CoverageWorld.Now.AddDays(-30),
        };

        var verdict = ComplianceReport.Of(CopyVerdicts.WithListings(facts, world.Judge()), CoverageWorld.Now);

        Assert.Equal((expected, "mailbox sales on a"), (verdict.State, verdict.DisplayName));
    }

    private static string Yaml(string item) =>
        $$"""
            kind: Policy
            name: mail
            items: [{{item}}]
            vaults: [far]
            schedule: every 1h
            retention: { keep: { daily: 7 } }
            rpo: 2h
            """;

    private static Policy Read(string item) => Assert.Single(PolicyText.Read(Yaml(item), "mail.yaml", Kinds).Policies);

    private static CompiledPolicy CompileMail() =>
        PolicyCompiler.Compile(
            Read("{ mailbox: sales, node: a }"),
            [Far],
            PolicySamples.Inventory,
            Schema,
            kinds: Kinds
        );

    private sealed class MailboxKind : ItemKind
    {
        public override ThingKind? Type => (ThingKind)100;

        public override string Word => "mailbox";

        public override IReadOnlyList<ItemForm> Forms =>
            [ItemForm.OnNode("Mailbox").Without(Stage.RecoveryInPlace, "Import the restored messages.")];

        internal override ItemKeys Keys => ItemKeys.Node;

        internal override void Validate(PolicyThing item, Action<string, string> report)
        {
            if (item.Node is null)
                report("node", "is missing.");
        }

        internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
            [Create(item.Name, item.Node, role: null, [$"/var/mail/{item.Name}"], exclude: [])];
    }
}
