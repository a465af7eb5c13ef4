using Holdfast.Store.Etcd;

namespace Holdfast.Store.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class EtcdUpkeepTests
{
    private const ulong Leader = 2;
    private const long Mebibyte = 1 << 20;

    private static readonly EtcdStatus Small = Of(3, 40, 10);

    [Fact]
    public void Members_whose_file_is_mostly_free_take_turns_and_the_leader_is_last()
    {
        var (first, leader, last) = (Of(1, 900, 10), Of(Leader, 900, 10), Of(3, 900, 10));

        Assert.Equal(EtcdNeed.Defragment, Judge(first, leader, last));
        Assert.Equal(EtcdNeed.Nothing, Judge(last, first, leader));
        Assert.Equal(EtcdNeed.Nothing, Judge(leader, first, last));
        Assert.Equal(EtcdNeed.Defragment, Judge(last, Of(1, 40, 10), leader));
        Assert.Equal(EtcdNeed.Nothing, Judge(leader, Of(1, 40, 10), last));
        Assert.Equal(EtcdNeed.Defragment, Judge(leader, Of(1, 40, 10), Small));
    }

    [Fact]
    public void No_member_stands_still_while_another_is_missing_or_follows_another_leader()
    {
        var own = Of(1, 900, 10);

        Assert.Equal(EtcdNeed.Nothing, Judge(own, Small, null));
        Assert.Equal(EtcdNeed.Nothing, Judge(own, Small, Of(Leader, 40, 10) with { LeaderId = 1 }));
        Assert.Equal(EtcdNeed.Nothing, Judge(own with { LeaderId = 0 }, Small with { LeaderId = 0 }));
    }

    [Theory]
    [InlineData(40, 10)] // Small.
    [InlineData(900, 600)] // Used.
    [InlineData(1900, 100)] // Mostly free, but it would take longer than a lease has to spare.
    public void What_is_not_worth_it_is_left_alone(long size, long used) => Assert.Equal(EtcdNeed.Nothing, Judge(Of(1, size, used), Small));

    [Fact]
    public void A_full_store_gets_space_whoever_is_missing_and_is_written_again_once_every_member_has_some()
    {
        var (full, roomy) = (Of(1, 2047, 1500) with { Errors = ["memberID:1 alarm:NOSPACE "] }, Of(1, 100, 90) with { Errors = ["memberID:1 alarm:NOSPACE "] });

        Assert.Equal(EtcdNeed.MakeSpace, Judge(full, null, Small));
        Assert.Equal(EtcdNeed.Nothing, Judge(roomy, full, Small));
        Assert.Equal(EtcdNeed.Disarm, Judge(roomy, null, Small));
    }

    private static EtcdNeed Judge(EtcdStatus own, params EtcdStatus?[] others) => EtcdUpkeep.Judge(own, others, EtcdUpkeep.QuotaBytes);

    private static EtcdStatus Of(ulong member, long size, long used) => new(1, member, Leader, "3.4", size * Mebibyte, used * Mebibyte, 1, 1, 1, []);
}
