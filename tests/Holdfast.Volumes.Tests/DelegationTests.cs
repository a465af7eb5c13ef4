using Holdfast.Volumes.Client;
using Holdfast.Volumes.Protocol;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes.Tests;

/// <summary>The races between grants, recalls and changes, one at a time. Seat 0 changes, and seat 1 caches.</summary>
[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class DelegationTests
{
    private static readonly FileId Directory = new(1, 1, 1);
    private static readonly FileId File = new(2, 2, 2);
    private static readonly byte[] Name = [.. "name"u8];
    private static readonly ChangeTarget[] Change = [new(File)];

    private readonly Delegations _server = new(1, TimeSpan.Zero, TimeProvider.System);
    private readonly MetadataCache _client = new(new(), TimeProvider.System);
    private readonly List<Recall> _recalls = [];

    public DelegationTests()
    {
        _server.Attach(1, _recalls.Add);
        _server.CachesDropped(1);
    }

    [Fact]
    public void A_change_waits_for_its_recall_and_nothing_is_granted_until_it_ends()
    {
        Assert.True(_server.TryGrant(1, File));

        var recalled = _server.BeginChange(0, Change);
        Assert.False(recalled.IsCompleted);
        _server.Complete(1, Assert.Single(_recalls).Id, isKept: false);

        Assert.False(_server.TryGrant(1, File));
        _server.EndChange(Change);
        Assert.True(_server.BeginChange(0, Change).IsCompleted);
    }

    [Fact]
    public void A_retry_waits_for_the_recall_of_its_first_attempt_which_a_new_connection_gets_again()
    {
        _server.TryGrant(1, File);
        _ = _server.BeginChange(0, Change);
        _server.EndChange(Change);

        Assert.False(_server.BeginChange(0, Change).IsCompleted);
        _server.Attach(1, _recalls.Add);

        Assert.Equal([_recalls[0], _recalls[0]], _recalls);
    }

    [Fact]
    public void A_session_that_has_returned_everything_is_asked_until_its_kernel_has_dropped_it()
    {
        _server.ReturnAll(1);
        Assert.False(_server.RecallPages(0, File).IsCompleted);

        _server.CachesDropped(1);
        Assert.True(_server.RecallPages(0, Directory).IsCompleted);
    }

    [Fact]
    public void A_directory_is_recalled_again_while_the_kernel_has_other_names_of_it()
    {
        _server.TryGrant(1, Directory);
        _ = _server.BeginChange(0, [new(Directory, Name)]);
        _server.Complete(1, _recalls[0].Id, isKept: true);

        Assert.False(_server.BeginChange(0, [new(Directory, [.. "other"u8])]).IsCompleted);
    }

    [Fact]
    public void A_session_that_cannot_be_recalled_gets_no_grant() => Assert.False(_server.TryGrant(2, File));

    [Theory]
    [InlineData("recall")]
    [InlineData("own change")]
    [InlineData("disconnect")]
    public void A_grant_that_crosses_another_event_is_not_cached(string crossing)
    {
        var ticket = _client.Ticket;
        if (crossing == "recall")
            _client.Recall(File, []);
        else if (crossing == "disconnect")
            _client.Clear();
        else
            Run(new(Operation.Write, File));

        Assert.False(_client.Store(ticket, Granted(File)));
        Assert.True(_client.Store(_client.Ticket, Granted(File)));
        Assert.False(_client.StoreContent(ticket, File, []));
    }

    [Fact]
    public void A_name_is_cached_only_if_its_directory_was_delegated_before_the_lookup()
    {
        var ticket = _client.Ticket;
        _client.Store(_client.Ticket, Granted(Directory));

        Assert.False(_client.StoreName(ticket, Directory, Name, File));
        Assert.True(_client.StoreName(_client.Ticket, Directory, Name, File));
    }

    [Fact]
    public void A_cached_name_that_this_node_renames_is_recalled_under_its_new_name()
    {
        var (other, newName) = (new FileId(3, 3, 3), "new"u8.ToArray());
        _client.Store(_client.Ticket, Granted(Directory));
        _client.StoreName(_client.Ticket, Directory, Name, File);

        _client.BeginChange(new(Operation.Rename, Directory) { Other = other }, Name, newName);

        Assert.True(_client.Recall(other, newName).Name > TimeSpan.Zero);
    }

    [Fact]
    public void No_file_is_opened_without_the_server_while_this_node_deletes_one()
    {
        _client.Store(_client.Ticket, Granted(File));
        Assert.True(_client.IsProtected(File));

        _client.BeginChange(new(Operation.Unlink, Directory), Name, null);

        Assert.False(_client.IsProtected(File));
    }

    private static Description Granted(FileId file) => new(file, default, Grants.Metadata);

    private void Run(Request change) =>
        _client.EndChange(_client.BeginChange(change, null, null), change, null, default, []);
}
