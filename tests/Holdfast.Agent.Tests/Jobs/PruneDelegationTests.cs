using System.Collections.Immutable;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public class PruneDelegationTests
{
    private static readonly DateTimeOffset Sunday = new(2026, 3, 1, 2, 0, 0, TimeSpan.Zero);
    private static readonly JobRun Run = new()
    {
        Id = JobRun.IdOf(Sunday),
        Due = Sunday,
        State = JobState.Running,
        Reason = "",
    };

    [Theory]
    [InlineData("a", "0 4 * * 0", "/vault", "a")]
    [InlineData("z", "0 2 * * 0", "/vault", "z")]
    [InlineData("a", "0 2 * * 0", "/vault", null)]
    [InlineData("z", "0 1 * * *", "/vault", null)]
    [InlineData("z", "0 4 * * 1", "/vault", null)]
    [InlineData("z", "0 4 * * 0", "/other", null)]
    [InlineData("z", "every 1h", "/vault", "z")]
    public void Only_the_last_job_of_a_day_prunes_a_vault(
        string other,
        string schedule,
        string vault,
        string? pruner
    ) => Assert.Equal(pruner, Find(Job(other, schedule, vault), ledger => ledger, Run));

    [Fact]
    public void A_manual_run_prunes_and_nothing_is_left_to_a_job_that_may_not_run()
    {
        var later = Job("z", "0 4 * * 0", "/vault");

        Assert.Null(Find(later, ledger => ledger, Run with { Id = "manual" }));
        Assert.Null(Find(later with { Desired = DesiredState.Offline }, ledger => ledger, Run));
        Assert.Null(Find(later, ledger => ledger with { Hold = new(Sunday, null) }, Run));
        Assert.Null(Find(later, ledger => ledger with { Runs = [Run with { State = JobState.Failed }] }, Run));
    }

    [Fact]
    public void A_directory_is_not_left_to_a_job_on_other_nodes()
    {
        var later = Job("z", "0 4 * * 0", "/vault");

        Assert.Null(Find(later with { PossibleOwners = [new("b")] }, ledger => ledger, Run));
        Assert.Null(Find(later with { PreferredOwners = [new("b")] }, ledger => ledger, Run));
    }

    private static string? Find(RoleSpec other, Func<JobLedger, JobLedger> change, JobRun run)
    {
        var (own, empty) = (Job("m", "0 2 * * 0", "/vault"), ClusterView.Empty);
        var view = empty with
        {
            Roles = empty.Roles.Add(own.Name, new(own, 1)).Add(other.Name, new(other, 1)),
            Ledgers = empty.Ledgers.Add(other.Name, new(change(JobLedger.New(other.Name, Sunday.AddMinutes(-1))), 1)),
        };
        return PruneDelegation.FindLaterJob(view, own.Name, run);
    }

    private static RoleSpec Job(string name, string schedule, string vault)
    {
        (string Key, string Text)[] keys =
        [
            ("run", "prune"),
            ("policy", name),
            ("schedule", schedule),
            ("vault", vault),
        ];
        var properties = keys.ToImmutableSortedDictionary(one => one.Key, one => PropertyValue.Of(one.Text));
        return new()
        {
            Name = new(name),
            Resources =
            [
                new()
                {
                    Name = new("job"),
                    Type = "job",
                    Properties = properties,
                },
            ],
        };
    }
}
