using Holdfast.Agent.Access;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Access;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RefusalTallyTests
{
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly RefusalTally _tally = new();

    [Fact]
    public void A_repeated_refusal_is_one_entry_until_its_period_ends()
    {
        Assert.NotNull(_tally.Count(Refusal("anna")));
        var key = _tally.TakeUnsaved().Single().Key;
        Assert.Null(_tally.Count(Refusal("anna")));

        var entry = _tally.TakeUnsaved().Single();

        Assert.Equal((key, "refused, 2 times"), (entry.Key, entry.Record.Outcome));
        Assert.Empty(_tally.TakeUnsaved());
        Assert.Single(_tally.Close(Now + RefusalTally.Period));
        Assert.NotNull(_tally.Count(Refusal("anna")));
    }

    [Fact]
    public void Any_number_of_different_refusals_makes_few_entries()
    {
        for (var index = 0; index < 1000; index++)
            _tally.Count(Refusal($"user{index}"));

        var entries = _tally.TakeUnsaved();

        Assert.Equal((RefusalTally.MostEntries + 1, 1000), (entries.Count, entries.Sum(entry => entry.Count)));
    }

    [Fact]
    public void Refusals_never_displace_a_change()
    {
        var change = AuditTrail.KeyOf(Now);
        var refusals = Enumerable
            .Range(1, 1000)
            .Select(second => AuditTrail.KeyOf(Now.AddSeconds(second)) + "-refused");

        var surplus = AuditTrail.Surplus([change, .. refusals]).ToList();

        Assert.Equal(950, surplus.Count);
        Assert.DoesNotContain(change, surplus);
    }

    private static AuditRecord Refusal(string who) => new(Now, who, "10.0.0.9", "a", "sign in", "refused");
}
