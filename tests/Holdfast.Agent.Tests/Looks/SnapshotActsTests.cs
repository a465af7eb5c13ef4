using Holdfast.Agent.Looks;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Tests.Looks;

/// <summary>The requests that are refused before a helper starts.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SnapshotActsTests
{
    private static readonly SnapshotActRequest Tag = new(SnapshotAct.Tag, "/srv/vault", "/etc/key", ["audit", "-x"], ["old"]);

    [Fact]
    public void A_negative_delay_does_not_forget_a_snapshot_for_good() =>
        Assert.Equal("snapshot-act.invalid", Assert.Throws<HoldfastException>(() => Of("5c657874", Tag with { Act = SnapshotAct.Forget, Delay = TimeSpan.FromDays(-7) })).Code);

    [Theory]
    [InlineData("latest")] // Another snapshot's as soon as there is a newer one.
    [InlineData("")]
    [InlineData("--undo")]
    [InlineData("5c65:/srv")]
    public void Only_an_id_names_a_snapshot(string snapshot) => Assert.Equal("snapshot-act.invalid", Assert.Throws<HoldfastException>(() => Of(snapshot, Tag)).Code);

    [Fact]
    public void A_vault_and_its_password_are_named()
    {
        Assert.Throws<HoldfastException>(() => Of("5c657874", Tag with { Vault = "" }));
        Assert.Throws<HoldfastException>(() => Of("5c657874", Tag with { PasswordFile = "" }));
    }

    private static void Of(string snapshot, SnapshotActRequest request) =>
        _ = SnapshotActs.HereAsync(snapshot, request, helpers: null!, view: null!, now: default, default);
}
