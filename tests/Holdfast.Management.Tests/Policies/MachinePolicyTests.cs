using Holdfast.Contracts.Jobs;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class MachinePolicyTests
{
    private const string Header = "kind: Policy\nname: gold\nvaults: [office]\nschedule: every 1h\n";
    private const string Job =
        "kind: Job\nname: m\nrun: backup\nschedule: every 1h\nvault: /v\npassword-file: /p\nmachine: on\n";

    [Fact]
    public void Every_machine_that_runs_jobs_gets_a_machine_backup_of_its_own()
    {
        var policy = Assert.Single(
            PolicyText.Read(Header + "user: root\nitems: [{ machine: '*', exclude: [/big] }]", "p.yaml").Policies
        );

        var compiled = PolicySamples.Compile(
            Assert.Single(PolicyText.Read(PolicyText.Write(policy), "p.yaml").Policies)
        );

        var backups = compiled.Jobs.Where(job => job.Purpose == "backup").ToList();
        Assert.Empty(compiled.Problems);
        Assert.Equal(
            PolicySamples.Inventory.Nodes.Where(node => node.RunsJobs).Select(node => node.Name),
            backups.Select(job => Assert.Single(job.Role.PossibleOwners).Value).Order(StringComparer.Ordinal)
        );
        foreach (var job in backups)
        {
            Assert.True(
                JobKinds.OptionsOf(job.Name, job.Role.Resources.Single())
                    is BackupJob { Machine: true, Paths: [], Exclude: ["/big"] }
            );
            Assert.Equal(
                "format.not-yet",
                Assert.Throws<HoldfastException>(() => JobKinds.RequireFormat(job.Role, 1)).Code
            );
        }
    }

    [Theory]
    [InlineData("items: [{ machine: a }]", "must be root")]
    [InlineData("user: root\nitems: [{ machine: a, node: b }]", "the item's name is the node")]
    public void Mistakes_in_a_policy_are_refused(string yaml, string message) =>
        Assert.Contains(
            message,
            Assert.Single(PolicyText.Read(Header + yaml, "p.yaml").Problems).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("", "exactly one node")]
    [InlineData("possible-owners: [a]\npaths: [/srv]", "does not apply with machine")]
    public void Mistakes_in_a_job_are_refused(string yaml, string message) =>
        Assert.Contains(
            message,
            Assert.Single(PolicySamples.Schema.Read(Job + yaml, "m", null).Problems).Message,
            StringComparison.Ordinal
        );
}
