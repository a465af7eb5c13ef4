using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Endpoints that leave a cluster's sync and return.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class MembershipTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    private TestTree C => _sync.C;

    [Theory]
    [InlineData("first")]
    [InlineData(null)] // A release without memberships wrote the index.
    public async Task An_endpoint_that_is_added_again_deletes_nothing(string? earlier)
    {
        C.Membership = earlier is null ? null : new(earlier, 0);
        A.WriteMany("doc", 10, "text");
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);
        C.Delete("doc1");
        C.Membership = new("second", 0);

        var preview = await new SyncSession(_sync.Options(SyncRule.MultiWay, A, B, C)).PreviewAsync(0, default);
        var status = await _sync.SyncAsync(SyncRule.MultiWay, A, B, C);

        Assert.Equal((0, 1), (preview.Totals.Deleted, preview.Totals.Created));
        Assert.Equal((10, 10, 10), (A.Count("text"), B.Count("text"), C.Count("text")));
        Assert.Equal(("c", "sync.history-retired"), (status.Failures.Single().Endpoint, status.Failures[0].Code));

        C.Delete("doc1");
        Assert.Empty((await _sync.SyncAsync(SyncRule.MultiWay, A, B, C)).Failures);
        Assert.Null(A.Read("doc1"));
    }

    [Theory]
    [InlineData("", 0, true)]
    [InlineData("", 1, true)]
    [InlineData("", 2, false)]
    [InlineData("new", 0, false)]
    public async Task A_released_index_keeps_its_history_until_its_endpoint_leaves(string id, int moves, bool keeps)
    {
        A.WriteMany("doc", 10, "text");
        await _sync.SyncAsync(SyncRule.MultiWay);
        B.Delete("doc1");
        (A.Membership, B.Membership) = (new EndpointMembership("", 0), new EndpointMembership(id, moves));

        await _sync.SyncAsync(SyncRule.MultiWay);

        Assert.Equal(keeps ? 9 : 10, A.Count("text"));
    }

    [Fact]
    public async Task A_new_endpoint_in_the_place_of_another_brings_its_own_files()
    {
        (B.Membership, C.Membership) = (new("b", 0), new("c", 0));
        A.WriteMany("doc", 3, "text");
        C.WriteMany("photo", 3, "image");
        await _sync.SyncAsync(SyncRule.MultiWay);

        await _sync.SyncAsync(SyncRule.MultiWay, A, C);

        Assert.Equal((3, 3), (A.Count("image"), C.Count("text")));
    }

    public void Dispose() => _sync.Dispose();
}
