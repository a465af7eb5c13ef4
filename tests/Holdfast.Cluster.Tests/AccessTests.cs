using Holdfast.Cluster.Access;

namespace Holdfast.Cluster.Tests;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class AccessTests
{
    private static readonly AccessRecord Office = AccessRecord.Empty
        .With(new("user:alice", AccessLevel.Viewer)).With(new("group:ops", AccessLevel.Operator)).With(new("user:root-too", AccessLevel.Admin));

    [Fact]
    public void The_highest_of_what_a_caller_is_granted_counts()
    {
        Assert.Equal(AccessLevel.Viewer, Office.LevelOf("user:alice"));
        Assert.Equal(AccessLevel.Operator, Office.LevelOf("user:alice", "group:ops"));
        Assert.Equal(AccessLevel.None, Office.LevelOf("user:ops", "group:alice"));
        Assert.Equal(AccessLevel.None, Office.LevelOf([]));
    }

    [Fact]
    public void A_grant_takes_the_place_of_the_one_before()
    {
        var lowered = Office.With(new("group:ops", AccessLevel.Viewer));

        Assert.Equal(AccessLevel.Viewer, lowered.LevelOf("group:ops"));
        Assert.Equal(Office.Grants.Length, lowered.Grants.Length);
        Assert.Equal(AccessLevel.None, lowered.Without("group:ops").LevelOf("group:ops"));
    }

    [Theory]
    [InlineData("alice")]
    [InlineData("user:")]
    [InlineData("user:-rf")]
    [InlineData("certificate:abc")]
    [InlineData("node:a")]
    [InlineData("user:a b")]
    [InlineData("user:alice\n")]
    public void Nobody_in_particular_cannot_be_granted_anything(string subject) =>
        Assert.Equal("access.subject", Assert.Throws<HoldfastException>(() => Office.With(new(subject, AccessLevel.Viewer))).Code);

    [Fact]
    public void What_is_not_granted_cannot_be_taken_back() => Assert.Equal("access.not-found", Assert.Throws<HoldfastException>(() => Office.Without("user:bob")).Code);
}
