using Holdfast.Agent.Recovery;

namespace Holdfast.Agent.Tests.Recovery;

/// <summary>After a failover of the shared database nobody is asked only when nothing can have been lost (leases rule 18).</summary>
[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class PromotedDatabaseTests
{
    [Theory]
    [InlineData(true, 7, 7L, null)]
    [InlineData(true, 8, 7L, null)] // Others had written what this node had not seen yet.
    [InlineData(true, 6, 7L, "a restored backup")]
    [InlineData(true, 7, null, "does not know the previous revision")]
    [InlineData(false, 7, 7L, "replication was not synchronous")]
    public void It_is_used_again_by_itself_only_with_everything_that_was_acknowledged(bool waited, long revision, long? last, string? doubt)
    {
        var found = PromotedDatabase.Doubt((waited, revision), last);

        if (doubt is null) Assert.Null(found);
        else Assert.Contains(doubt, found, StringComparison.Ordinal);
    }
}
