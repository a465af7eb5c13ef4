using Holdfast.Fleet.Clones;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class PollTrackerTests
{
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(3);
    private static readonly PollToken None = PollToken.Parse("none");

    [Fact]
    public void A_single_computer_is_never_a_clone_and_is_served_once_its_faults_end()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var (random, now, name) = (new Random(seed), DateTimeOffset.UnixEpoch, "pc0");
            var (tracker, saved) = (new PollTracker(name, now), new List<PollToken> { None });
            for (var step = 1; step <= 100; step++)
            {
                var fault = step > 96 ? -1 : random.Next(12);
                if (fault == 0)
                    name = $"pc{random.Next(3)}";
                if (fault == 1)
                    tracker = new($"pc{random.Next(3)}", now.AddMinutes(-random.Next(10))); // Failover or recovery.
                if (fault == 2)
                    saved = saved[..(1 + random.Next(saved.Count))]; // Rollback.
                now = now.AddMinutes(1);

                var (verdict, next) = tracker.Poll(name, saved[^1], 0, now, Grace);

                Assert.True(step < 100 ? verdict != PollVerdict.Clone : verdict == PollVerdict.Serve, $"Seed {seed}");
                if (fault is not (3 or 4)) // The response is lost.
                    saved.Add(fault == 5 ? None : next!);
            }
        }
    }

    [Fact]
    public void Of_200_identical_clones_none_is_served_and_some_are_reported()
    {
        var now = DateTimeOffset.UnixEpoch;
        var tracker = new PollTracker("pc", now);
        var original = Poll(Poll(None).Next!).Next!;
        var clones = Enumerable.Repeat(None, 200).Select(token => Poll(token).Next!).ToList();

        Assert.Equal(PollVerdict.Serve, Poll(original).Verdict);
        Assert.Equal([PollVerdict.Clone, PollVerdict.Wait], clones.ConvertAll(token => Poll(token).Verdict).Distinct());

        (PollVerdict Verdict, PollToken? Next) Poll(PollToken token) => tracker.Poll("pc", token, 0, now, Grace);
    }
}
