using Holdfast.Leash.Core;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Core;

/// <summary>The deadline is at 100 ms, K is 40 ms and the suspension limit is 1 s.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class SuspensionTests
{
    private readonly LeashCore _core = new(0, new Dictionary<string, RoleEpoch>())
    {
        KillTime = TimeSpan.FromMilliseconds(40),
    };

    public SuspensionTests()
    {
        _core.SetSuspension(new(TimeSpan.FromSeconds(1), ["db/fenced"]));
        _core.Mint(1);
        _core.Arm(1, At(100), At(1));
    }

    [Theory]
    [InlineData("db/server", UnitKind.Process, true, true, true)]
    [InlineData("db/server", UnitKind.Process, false, true, false)]
    [InlineData("db/address", UnitKind.Address, true, true, true)]
    [InlineData("db/address", UnitKind.Address, true, false, false)]
    [InlineData("db/fenced", UnitKind.Mount, true, true, true)]
    [InlineData("db/unfenced", UnitKind.Mount, true, true, false)]
    [InlineData("db/fenced.reservation", UnitKind.Reservation, true, true, false)]
    public void Only_what_can_be_silenced_is_suspended(
        string name,
        UnitKind kind,
        bool canSuspend,
        bool started,
        bool expected
    )
    {
        var unit = new TestUnit(name, kind, canSuspend);
        _core.Begin(unit, At(2));
        if (started)
            _core.Confirm(unit, At(3));

        _core.Tick(At(100));

        Assert.Equal((expected, !expected), (_core.Suspended, _core.Expired));
    }

    [Fact]
    public void Only_a_deadline_in_the_future_resumes()
    {
        Suspend();

        _core.Arm(1, At(400), At(500));
        Assert.True(_core.Silent);

        _core.Arm(1, At(600), At(500));
        Assert.False(_core.Suspended || _core.Silent || _core.Expired);
    }

    [Fact]
    public void A_confirmation_for_an_earlier_deadline_does_not_prevent_the_kill()
    {
        Suspend();
        _core.Arm(1, At(200), At(150));
        _core.Tick(At(200));

        _core.ConfirmSilent(At(100));
        _core.Tick(At(220));

        Assert.True(_core.Expired);
        Assert.Equal(TimeSpan.FromMilliseconds(20), _core.Patience(At(220), _core.KillTime));
    }

    [Fact]
    public void After_the_limit_nothing_resumes_and_the_kill_has_its_full_time()
    {
        Suspend();

        Assert.Equal("leash.expired", _core.Arm(1, At(2000), At(1100))?.Code);
        Assert.Equal(_core.KillTime, _core.Patience(At(1100), _core.KillTime));
    }

    [Fact]
    public void A_suspended_node_gets_no_new_incarnation_and_no_new_address()
    {
        Suspend();

        Assert.Equal("leash.not-clean", _core.PrepareMint(0, At(200), out _)?.Code);
        Assert.Equal("leash.expired", _core.Begin(new TestUnit("db/address", UnitKind.Address, true), At(200))?.Code);
    }

    private static LeashInstant At(long milliseconds) => new(milliseconds * 1_000_000, milliseconds * 1_000_000);

    private void Suspend()
    {
        _core.Tick(At(100));
        _core.ConfirmSilent(At(100));
    }

    private sealed class TestUnit(string name, UnitKind kind, bool canSuspend)
        : UnitEntry(name, kind, new("db", 1, new(1, 1)), "")
    {
        public override bool CanSuspend => canSuspend;
    }
}
