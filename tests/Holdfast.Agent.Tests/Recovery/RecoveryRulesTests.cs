using Holdfast.Agent.Peers;
using Holdfast.Agent.Recovery;
using Holdfast.Agent.Trust;

namespace Holdfast.Agent.Tests.Recovery;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class RecoveryRulesTests
{
    private static readonly PeerRecoveryState Own = new(
        "id",
        "c",
        "10.0.0.3",
        "0C",
        5,
        "store",
        false,
        true,
        RecoveryPhase.None,
        "key",
        [],
        []
    );
    private static readonly PeerRecoveryState Peer = Own with { Node = "d", Address = "10.0.0.4", Serial = "0D" };

    [Theory]
    [InlineData(5, "store", 101L, "recover.newer-copy")]
    [InlineData(5, "store", 100L, null)]
    [InlineData(5, "store", null, null)]
    [InlineData(5, null, 101L, "recover.newer-copy")]
    [InlineData(9, "recovered", 1L, "recover.newer-copy")]
    [InlineData(1, "former", 900L, null)]
    public void Only_an_intact_newer_copy_stops_a_recovery(int generation, string? store, long? revision, string? code)
    {
        var peer = Peer with { Generation = generation, StoreId = store, Revision = revision };

        Assert.Equal(code, CodeOf(() => RecoveryRules.RequireNewest(new("the copy", 5, "store", 100), [peer])));
    }

    [Fact]
    public void A_voter_with_quorum_stops_a_recovery() =>
        Assert.Equal(
            "recover.cut-off",
            CodeOf(() => RecoveryRules.RequireNewest(new("the copy", 5, "store", 100), [Peer with { Quorate = true }]))
        );

    [Fact]
    public void A_recovery_yields_to_another_but_not_to_one_that_is_about_to_yield()
    {
        var asking = Peer with { Phase = RecoveryPhase.Asking };

        Assert.Equal("recover.elsewhere", First(asking, RecoveryPhase.Asking));
        Assert.Null(First(asking, RecoveryPhase.Running));
        Assert.Equal("recover.elsewhere", First(Peer with { Phase = RecoveryPhase.Running }, RecoveryPhase.Running));
        Assert.Equal("recover.elsewhere", First(Peer with { Generation = 9, StoreId = null }, RecoveryPhase.Running));
        Assert.Null(First(Peer with { Generation = 9 }, RecoveryPhase.Asking));
    }

    [Fact]
    public void An_evicted_node_does_not_recover() =>
        Assert.Equal("recover.evicted", First(Peer with { Revoked = [Own.Serial] }, RecoveryPhase.Asking));

    [Theory]
    [InlineData("other", "0E", "recover.newer-key")]
    [InlineData("other", "0A", null)]
    [InlineData("key", "0E", null)]
    public void A_node_that_missed_a_rotation_does_not_reinstate_its_key(string key, string revoked, string? code)
    {
        var peer = Peer with { KeyHash = key, Revoked = [revoked] };

        Assert.Equal(code, CodeOf(() => RecoveryRules.RequireCurrentKey("key", ["0A"], [peer])));
    }

    [Theory]
    [InlineData]
    [InlineData("00FF01", "7A02")]
    public void A_revocation_list_gives_back_its_serial_numbers(params string[] serials)
    {
        var now = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var list = ClusterAuthority.Create("office", now).Revoke(null, serials, now).List;

        Assert.Equal(serials, RevocationList.SerialsOf(list));
    }

    private static string? First(PeerRecoveryState peer, RecoveryPhase yieldsTo) =>
        CodeOf(() => RecoveryRules.RequireFirst(Own, [peer], yieldsTo));

    private static string? CodeOf(Action check) =>
        Record.Exception(check) is { } error ? Assert.IsType<HoldfastException>(error).Code : null;
}
