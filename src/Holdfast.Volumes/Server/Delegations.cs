using System.Numerics;
using System.Runtime.InteropServices;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Knows which sessions may cache a file, and recalls it from them.</summary>
/// <remarks>
/// A recall ends only with its answer or with the session, never after a time. A node that was suspended therefore has
/// no revoked cache when it resumes. Sets of sessions have one bit for each seat.
/// </remarks>
internal sealed class Delegations(int epoch, TimeSpan pauseAfterRecall, TimeProvider time)
{
    // Files that share a stripe only lose a grant to each other.
    private const int Stripes = 1 << 14;
    private const int RecallBitsPerEpoch = 40;

    private readonly Lock _lock = new();
    private readonly Dictionary<FileId, Holders> _files = [];
    private readonly Action<Recall>?[] _senders = new Action<Recall>?[VolumeState.SeatCount];
    private readonly List<Pending> _pending = [];
    private readonly int[] _runningChanges = new int[Stripes];
    private readonly long?[] _recalledAt = new long?[Stripes];
    private ulong _holdersOfEverything;
    private ulong _answeringAllKinds;
    private long _lastId = (long)epoch << RecallBitsPerEpoch;

    public bool IsAttached(int seat) => Volatile.Read(ref _senders[seat]) is not null;

    /// <summary>Takes a session's new connection. Its kernel may still cache anything from the last one.</summary>
    public void Attach(int seat, Action<Recall> send, bool answersAllKinds = false)
    {
        List<Pending> unanswered;
        lock (_lock)
        {
            _senders[seat] = send;
            _answeringAllKinds |= answersAllKinds ? Bit(seat) : 0;
            ReturnAll(seat);
            unanswered = _pending.FindAll(pending => pending.Seat == seat);
        }

        unanswered.ForEach(pending => send(pending.Recall));
    }

    /// <summary>Forgets a session's files. Until <see cref="CachesDropped"/>, it is asked before every change.</summary>
    public void ReturnAll(int seat)
    {
        lock (_lock)
        {
            if (!IsAttached(seat))
                return;
            _holdersOfEverything |= Bit(seat);
            foreach (var file in _files.Keys)
                Remove(file, new(Bit(seat), Bit(seat)));
        }
    }

    public void CachesDropped(int seat)
    {
        lock (_lock)
            _holdersOfEverything &= ~Bit(seat);
    }

    /// <summary>Ends the delegations and recalls of a session that has ended.</summary>
    public void Detach(int seat)
    {
        lock (_lock)
        {
            ReturnAll(seat);
            CachesDropped(seat);
            _senders[seat] = null;
            _answeringAllKinds &= ~Bit(seat);
            _pending.FindAll(pending => pending.Seat == seat).ForEach(pending => Finish(pending, isKept: false));
        }
    }

    /// <summary>Delegates a file's metadata, unless it is changing or was just recalled. Read it afterwards.</summary>
    public bool TryGrant(int seat, FileId file)
    {
        var stripe = StripeOf(file);
        lock (_lock)
        {
            var isContended = _recalledAt[stripe] is { } at && time.GetElapsedTime(at) < pauseAfterRecall;
            return _runningChanges[stripe] == 0 && !isContended && Add(seat, file, isOfPages: false);
        }
    }

    /// <summary>Notes that a session's kernel is about to cache something of a file, which cannot be refused.</summary>
    public bool Add(int seat, FileId file, bool isOfPages)
    {
        lock (_lock)
        {
            if (!IsAttached(seat))
                return false;
            ref var holders = ref CollectionsMarshal.GetValueRefOrAddDefault(_files, file, out _);
            holders = isOfPages
                ? holders with
                {
                    Pages = holders.Pages | Bit(seat),
                }
                : holders with
                {
                    Metadata = holders.Metadata | Bit(seat),
                };
            return true;
        }
    }

    /// <summary>Recalls metadata from the other sessions, and grants none until <see cref="EndChange"/>.</summary>
    public Task BeginChange(int seat, ChangeTarget[] targets) => RecallFromOthers(seat, targets, isOfPages: false);

    public void EndChange(ChangeTarget[] targets)
    {
        lock (_lock)
        {
            foreach (var target in targets)
                _runningChanges[StripeOf(target.File)]--;
        }
    }

    /// <summary>
    /// Recalls a file's pages from the other sessions. It follows the change, because a kernel cannot drop a page
    /// while a read of it waits.
    /// </summary>
    public Task RecallPages(int seat, FileId file) => RecallFromOthers(seat, [new(file)], isOfPages: true);

    /// <summary>Sends a recall that needs no delegation. It skips older clients, which know no such kind.</summary>
    /// <returns>Whether any session has kept what was recalled.</returns>
    public async Task<bool> SendAsync(ulong seats, Recall recall)
    {
        List<Pending> awaited = [];
        lock (_lock)
        {
            for (seats &= _answeringAllKinds; seats != 0; seats &= seats - 1)
                awaited.Add(AddPending(BitOperations.TrailingZeroCount(seats), recall));
        }

        return (await Deliver(awaited)).Contains(true);
    }

    /// <summary>Returns a task for the answers to the recalls of one kind that a file has now.</summary>
    public Task WhenAnswered(FileId file, RecallKind kind)
    {
        lock (_lock)
            return Task.WhenAll(
                _pending.Where(pending => pending.Concerns(file, kind)).Select(pending => pending.Task)
            );
    }

    /// <param name="isKept">
    /// Whether the session keeps its mapping claim, or its kernel may still cache other names of the directory.
    /// </param>
    public void Complete(int seat, long id, bool isKept)
    {
        lock (_lock)
        {
            if (_pending.Find(pending => pending.Seat == seat && pending.Recall.Id == id) is not { } answered)
                return;
            if (isKept && answered.Recall.Kind == RecallKind.Metadata)
                Add(seat, answered.Recall.File, isOfPages: false);
            Finish(answered, isKept);
        }
    }

    /// <summary>Returns the seats with a recall that has been unanswered for some time.</summary>
    public int[] SeatsSilentFor(TimeSpan duration)
    {
        lock (_lock)
            return [.. _pending.Where(one => time.GetElapsedTime(one.SentAt) >= duration).Select(one => one.Seat)];
    }

    public static ulong Bit(int seat) => 1ul << seat;

    private static int StripeOf(FileId file) => (int)(file.Signature % Stripes);

    private Task RecallFromOthers(int changer, ChangeTarget[] targets, bool isOfPages)
    {
        var kind = isOfPages ? RecallKind.Pages : RecallKind.Metadata;
        List<Pending>? awaited = null;
        lock (_lock)
        {
            foreach (var target in targets)
            {
                _runningChanges[StripeOf(target.File)] += isOfPages ? 0 : 1;
                var holders = TakeHolders(target.File, ~Bit(changer), isOfPages);
                var seats = holders | _holdersOfEverything;
                foreach (var pending in _pending)
                    seats |= pending.Concerns(target.File, kind) ? Bit(pending.Seat) : 0;
                for (seats &= ~Bit(changer); seats != 0; seats &= seats - 1)
                {
                    var seat = BitOperations.TrailingZeroCount(seats);
                    var earlier = (holders & Bit(seat)) == 0 ? FindPending(seat, target, kind) : null;
                    (awaited ??= []).Add(
                        earlier ?? AddPending(seat, new(kind, target.File) { Name = target.Name ?? [] })
                    );
                }
            }
        }

        return awaited is null ? Task.CompletedTask : Deliver(awaited);
    }

    private Task<bool[]> Deliver(List<Pending> awaited)
    {
        foreach (var pending in awaited.Where(pending => pending.TryClaimSending()))
            Volatile.Read(ref _senders[pending.Seat])?.Invoke(pending.Recall);
        return Task.WhenAll(awaited.Select(pending => pending.Task));
    }

    private ulong TakeHolders(FileId file, ulong seats, bool isOfPages)
    {
        var all = _files.GetValueOrDefault(file);
        var taken = seats & (isOfPages ? all.Pages : all.Metadata);
        if (taken == 0)
            return 0;
        Remove(file, isOfPages ? new(0, taken) : new(taken, 0));
        _recalledAt[StripeOf(file)] = time.GetTimestamp();
        return taken;
    }

    private void Remove(FileId file, Holders removed)
    {
        ref var holders = ref CollectionsMarshal.GetValueRefOrNullRef(_files, file);
        holders = new(holders.Metadata & ~removed.Metadata, holders.Pages & ~removed.Pages);
        if (holders == default)
            _files.Remove(file);
    }

    private Pending? FindPending(int seat, ChangeTarget target, RecallKind kind) =>
        _pending.FindLast(pending =>
            pending.Seat == seat
            && pending.Concerns(target.File, kind)
            && pending.Recall.Name.AsSpan().SequenceEqual(target.Name)
        );

    private Pending AddPending(int seat, Recall recall)
    {
        _pending.Add(new(seat, recall with { Id = ++_lastId }, time.GetTimestamp()));
        return _pending[^1];
    }

    private void Finish(Pending pending, bool isKept)
    {
        _pending.Remove(pending);
        pending.SetResult(isKept);
    }

    private readonly record struct Holders(ulong Metadata, ulong Pages);

    private sealed class Pending(int seat, Recall recall, long sentAt)
        : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private int _isSent;

        public int Seat => seat;

        public Recall Recall => recall;

        public long SentAt => sentAt;

        public bool Concerns(FileId file, RecallKind kind) => recall.File == file && recall.Kind == kind;

        public bool TryClaimSending() => Interlocked.Exchange(ref _isSent, 1) == 0;
    }
}
