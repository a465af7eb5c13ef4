using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class RunRequestTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobSpec Job = new()
    {
        Name = new RoleName("nightly"),
        Kind = "command",
        Schedule = new JobSchedule.OnDemand(),
    };

    private JobLedger _ledger = JobLedger.New(Job.Name, Noon);
    private DateTimeOffset _now = Noon;

    [Fact]
    public void A_second_request_gets_the_run_that_is_queued_or_has_just_started()
    {
        Assert.Equal("first", Request("first"));
        Assert.Equal("first", Request("second", isFresh: true));
        Start();
        Assert.Equal("first", Request("third"));
        Assert.Empty(_ledger.Requests);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(10, false)]
    public void A_run_that_may_miss_changes_is_followed_by_one_more(int seconds, bool isFresh)
    {
        Request("first");
        Start();
        _now += TimeSpan.FromSeconds(seconds);

        Assert.Equal("second", Request("second", isFresh));
        Assert.Equal("second", Request("third", isFresh));
        Assert.Equal("second", Assert.Single(_ledger.Requests));
    }

    [Fact]
    public void A_request_ends_the_delay_of_a_retry_and_a_second_one_adds_no_run()
    {
        Request("first");
        Start();
        var failure = new JobResult { Completed = false, Reason = "the vault is missing" };
        Apply(_ledger.Finish("first", _ledger.Open!.Attempt!, failure, RetryPolicy.Usual, _now));
        _now += TimeSpan.FromSeconds(30);
        Assert.IsType<JobDecision.Wait>(JobPlanner.Decide(Job, _ledger, null, _now, new()));

        Assert.Equal("first", Request("second"));
        Start();

        Assert.Equal("first", Request("third"));
        Assert.Empty(_ledger.Requests);
    }

    [Fact]
    public void A_run_that_is_being_cancelled_serves_no_request()
    {
        Request("first");
        Start();
        Apply(_ledger.Cancel());

        Assert.Equal("second", Request("second"));
    }

    private string Request(string id, bool isFresh = false)
    {
        var (run, verdict) = RunRequests.Decide(_ledger, id, _now, isFresh);
        Apply(verdict);
        return run;
    }

    private void Start()
    {
        var start = Assert.IsType<JobDecision.Start>(JobPlanner.Decide(Job, _ledger, null, _now, new()));
        var attempt = new RunAttempt(new(1, 1), 0, new NodeName("a"), $"{_now}");
        Apply(_ledger.Begin(start.Run, start.Due, attempt, _now, start.Reason));
    }

    private void Apply(LedgerVerdict verdict) => _ledger = (verdict as LedgerVerdict.Changed)?.Next ?? _ledger;
}
