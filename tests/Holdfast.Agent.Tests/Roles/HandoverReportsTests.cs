using Holdfast.Agent.Roles;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Roles;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class HandoverReportsTests
{
    private static readonly RoleStatus Starting = new()
    {
        Role = new("web"),
        Node = new("a"),
        Epoch = new(1, 2),
        State = OnlineState.Starting,
        Reason = "",
    };
    private static readonly RoleStatus Stopping = Starting with { State = OnlineState.Stopping };
    private static readonly Placement Arriving = new()
    {
        Role = Starting.Role,
        Epoch = Starting.Epoch,
        Phase = PlacementPhase.Assigned,
        Kind = ChangeKind.PlannedMove,
        HandedOver = true,
    };
    private static readonly Placement Leaving = Arriving with { Phase = PlacementPhase.Releasing, Target = new("b") };

    private readonly HandoverReports _reports = new();

    [Fact]
    public void Progress_waits_once_on_arrival_and_once_on_departure()
    {
        Assert.Equal(150, Postponement(Starting, Arriving, at: 1000));
        Assert.Equal(50, Postponement(Starting with { Reason = "the next resource" }, Arriving, at: 1100));
        Assert.Null(Postponement(Starting, Arriving, at: 1150));
        Assert.Equal(150, Postponement(Stopping, Leaving, at: 9000));
        Assert.Null(Postponement(Stopping, Leaving, at: 9150));
    }

    [Fact]
    public void Results_restarts_failovers_and_stops_are_reported_at_once()
    {
        Assert.Null(Postponement(Starting with { State = OnlineState.Online }, Arriving));
        Assert.Null(Postponement(Starting with { State = OnlineState.Failed }, Arriving));
        Assert.Null(Postponement(Stopping with { GivenUp = true }, Leaving));
        Assert.Null(Postponement(Starting with { LastStartTook = TimeSpan.FromSeconds(1) }, Arriving));
        Assert.Null(Postponement(Starting, Arriving with { HandedOver = false }));
        Assert.Null(Postponement(Stopping, Leaving with { Target = null }));
    }

    [Fact]
    public void A_reservation_and_its_end_are_reported_at_once()
    {
        Assert.Null(Postponement(Starting with { IsReserved = true }, Arriving));
        Assert.Null(Postponement(Stopping, Leaving, stored: Stopping with { IsReserved = true }));
    }

    private double? Postponement(RoleStatus status, Placement placement, int at = 0, RoleStatus? stored = null) =>
        _reports
            .Postponement(status, stored, placement, default(ClockReading).Plus(TimeSpan.FromMilliseconds(at)))
            ?.TotalMilliseconds;
}
