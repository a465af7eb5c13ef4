using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Tests.Locking;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class LockTableTests
{
    private readonly List<(string To, MessageKind Kind, long Id)> _sent = [];
    private readonly LockTable _table;

    public LockTableTests() =>
        _table = new(["a", "b"], TimeSpan.FromSeconds(30), (to, message) => _sent.Add((to, message.Kind, message.Id)));

    [Fact]
    public void A_release_does_not_free_a_file_that_was_opened_again()
    {
        Receive("a", MessageKind.Claim, 1, LockState.Syncing);
        Receive("a", MessageKind.Acquire, 2);

        _table.Release(1);
        _table.Release(2);
        Receive("b", MessageKind.Acquire, 3);

        Assert.Equal(2, Assert.Single(_table.Locks).Id);
        Assert.Equal(("b", MessageKind.Denied, 3), _sent[^1]);
    }

    [Fact]
    public void A_lock_that_a_restarted_guard_has_forgotten_waits_for_its_change()
    {
        Receive("a", MessageKind.Claim, 1);

        Receive("a", MessageKind.Report, 0);

        Assert.Equal(LockState.Syncing, Assert.Single(_table.Locks).State);
    }

    [Fact]
    public void An_endpoint_cannot_revive_or_change_the_locks_of_one_that_has_reported()
    {
        Receive("a", MessageKind.Report, 0);
        Receive("a", MessageKind.Claim, 1);

        Receive("b", MessageKind.Claim, 1, LockState.Syncing);
        Receive("b", MessageKind.Remembered, 2);

        Assert.Equal(LockState.Open, Assert.Single(_table.Locks).State);
        Assert.Equal(("b", MessageKind.Released, 2), _sent[^1]);
    }

    [Fact]
    public void Damaged_frames_are_ignored_or_name_a_valid_path()
    {
        var random = new Random(73);
        var accepted = 0;
        for (var i = 0; i < 3000; i++)
        {
            var frame = Message(MessageKind.Claim, i + 1, LockState.Open).Encode();
            frame[random.Next(frame.Length)] = (byte)random.Next(256);
            if (LockMessage.Decode(frame) is not { } message)
                continue;
            accepted++;
            _table.Receive("a", message, default);
        }

        Assert.InRange(accepted, 1, 2999);
        Assert.All(_table.Locks, held => Assert.True(SyncPath.IsValidName(held.Path.Name)));
        Assert.Null(LockMessage.Decode("""{"kind":2,"version":2}"""u8));
        Assert.Null(new LockMessage(MessageKind.Claim) { Path = "../x"u8.ToArray() }.ToLock("a"));
    }

    private static LockMessage Message(MessageKind kind, long id, LockState state) =>
        LockMessage.Of(kind, new("a", SyncPath.Parse("doc"), "ann", 7, DateTimeOffset.UnixEpoch, state) { Id = id });

    private void Receive(string from, MessageKind kind, long id, LockState state = LockState.Open) =>
        _table.Receive(from, Message(kind, id, state), default);
}
