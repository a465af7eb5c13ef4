using Holdfast.Management.People;

namespace Holdfast.Management.Tests.People;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ThrottleTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 21, 16, 0, 0, TimeSpan.Zero);
    private static readonly string[] Keys = ["name anna", "address 192.0.2.1"];

    [Fact]
    public async Task Guesses_that_come_all_at_once_get_no_further_than_in_turn()
    {
        var throttle = new Throttle(new StillClock(Now));
        var looked = 0;
        using var looking = new ManualResetEventSlim();
        using var allCame = new ManualResetEventSlim();
        bool Guess()
        {
            looking.Set();
            allCame.Wait();
            return ++looked == 0;
        }

        var first = Task.Run(() => throttle.TryAsync(Keys, Guess, CancellationToken.None));
        looking.Wait();
        var others = Enumerable.Range(0, 199).Select(_ => throttle.TryAsync(Keys, () => ++looked == 0, CancellationToken.None)).ToList(); // While the first is still looked at.
        allCame.Set();

        var answers = await Task.WhenAll([first, .. others]);
        Assert.Equal(Throttle.Free, looked);
        Assert.All(answers, answer => Assert.False(answer.Right));
        Assert.Equal(200 - Throttle.Free, answers.Count(answer => answer.Wait > TimeSpan.Zero));
    }

    [Fact]
    public async Task Who_signed_in_begins_anew_under_the_name_and_not_from_the_address()
    {
        var clock = new StillClock(Now);
        var throttle = new Throttle(clock);
        for (var i = 0; i < Throttle.Free; i++) await throttle.TryAsync(Keys, () => false, CancellationToken.None);

        throttle.Forget(Keys[0]);

        Assert.Equal(TimeSpan.Zero, (await throttle.TryAsync([Keys[0], "address 192.0.2.2"], () => true, CancellationToken.None)).Wait);
        Assert.NotEqual(TimeSpan.Zero, (await throttle.TryAsync(["name berta", Keys[1]], () => true, CancellationToken.None)).Wait);
        clock.Now += TimeSpan.FromDays(365);
        Assert.NotEqual(TimeSpan.Zero, (await throttle.TryAsync(["name berta", Keys[1]], () => true, CancellationToken.None)).Wait);
        clock.Step = TimeSpan.FromSeconds(1);
        Assert.True((await throttle.TryAsync(["name berta", Keys[1]], () => true, CancellationToken.None)).Right);
    }
}
