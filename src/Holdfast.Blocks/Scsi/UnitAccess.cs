using Holdfast.Blocks.Scsi.Reservations;

namespace Holdfast.Blocks.Scsi;

/// <summary>
/// Decides which commands may run on a logical unit. One lock covers the reservations and the list of admitted writes,
/// so a write is either refused by a new reservation or awaited by it.
/// </summary>
internal sealed class UnitAccess(ReservationState reservations)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attachment> _attached = [];
    private readonly List<PendingWrite> _writes = [];
    private Nexus? _reserve6Holder;
    private long _abortCount;

    public ReservationState Reservations { get; private set; } = reservations;

    public long AbortCount => Volatile.Read(ref _abortCount);

    public Task AttachAsync(Nexus nexus)
    {
        lock (_lock)
        {
            _attached[nexus.Port] = new(nexus);
            if (_reserve6Holder?.Port == nexus.Port)
                _reserve6Holder = null;
            return DrainAsync(nexus.Port);
        }
    }

    public Task DetachAsync(Nexus nexus)
    {
        lock (_lock)
        {
            if (_attached.GetValueOrDefault(nexus.Port)?.Nexus == nexus)
                _attached.Remove(nexus.Port);
            if (_reserve6Holder == nexus)
                _reserve6Holder = null;
            return DrainAsync(nexus.Port);
        }
    }

    /// <summary>Returns why a command must not run, or null. Pass an admitted write to <see cref="End"/>.</summary>
    public ScsiResult? Admit(ScsiCommand command, ScsiRequest request, out PendingWrite? write)
    {
        write = null;
        var port = request.Nexus.Port;
        lock (_lock)
        {
            if (AttachmentOf(request) is not { } attachment)
                return ScsiResult.Aborted;
            if (command.Access > CommandAccess.Always && attachment.Attentions.TryDequeue(out var attention))
                return attention;
            if (command.Access >= CommandAccess.Status && _reserve6Holder is { } holder && holder != request.Nexus)
                return ScsiResult.Conflict;
            if (command.Access >= CommandAccess.Read && !Reservations.Allows(port, command.IsWrite))
                return ScsiResult.Conflict;
            if (command.IsWrite)
                _writes.Add(write = NewWrite(port, command.Access == CommandAccess.AtomicWrite));
            return null;
        }
    }

    public void End(PendingWrite write)
    {
        lock (_lock)
            _writes.Remove(write);
        write.SetResult();
    }

    /// <summary>Checks a persistent reservation command again, after it has waited for its turn.</summary>
    public ScsiResult? Readmit(ScsiRequest request)
    {
        lock (_lock)
        {
            if (AttachmentOf(request) is null)
                return ScsiResult.Aborted;
            return _reserve6Holder is null ? default(ScsiResult?) : ScsiResult.Conflict;
        }
    }

    public Sense? TakeAttention(ScsiRequest request)
    {
        lock (_lock)
            return AttachmentOf(request) is { Attentions: var queue } && queue.TryDequeue(out var sense) ? sense : null;
    }

    /// <summary>Waits for the writes of a port that have been admitted so far.</summary>
    public Task DrainAsync(string port)
    {
        lock (_lock)
            return WhenEnded(write => write.Port == port);
    }

    /// <summary>Puts saved reservations into effect, and waits for the writes of the ports that they abort.</summary>
    public Task PublishAsync(ReservationChange change)
    {
        lock (_lock)
        {
            Reservations = change.State;
            foreach (var (port, attention) in change.Attentions)
                _attached.GetValueOrDefault(port)?.Raise(attention);
            var abort = ++_abortCount;
            foreach (var port in change.AbortedPorts.Where(_attached.ContainsKey))
                _attached[port].LastAbort = abort;
            return WhenEnded(write => change.AbortedPorts.Contains(write.Port));
        }
    }

    /// <summary>Aborts all commands. A reset also ends a RESERVE (6), but no persistent one.</summary>
    public Task AbortAllAsync(bool isReset)
    {
        lock (_lock)
        {
            var abort = ++_abortCount;
            foreach (var attachment in _attached.Values)
            {
                attachment.LastAbort = abort;
                if (isReset)
                    attachment.Raise(Sense.DeviceReset);
            }

            if (isReset)
                _reserve6Holder = null;
            return WhenEnded(_ => true);
        }
    }

    public ScsiResult Reserve6(ScsiRequest request)
    {
        lock (_lock)
        {
            if (AttachmentOf(request) is null)
                return ScsiResult.Aborted;
            if (Reservations.Registrations.Count > 0 || (_reserve6Holder ?? request.Nexus) != request.Nexus)
                return ScsiResult.Conflict;
            _reserve6Holder = request.Nexus;
            return ScsiResult.Good;
        }
    }

    public ScsiResult Release6(ScsiRequest request)
    {
        lock (_lock)
        {
            if (_reserve6Holder == request.Nexus)
                _reserve6Holder = null;
            return Reservations.Registrations.Count > 0 ? ScsiResult.Conflict : ScsiResult.Good;
        }
    }

    /// <summary>Returns null if the request was aborted or its session has ended.</summary>
    private Attachment? AttachmentOf(ScsiRequest request) =>
        _attached.TryGetValue(request.Nexus.Port, out var attachment)
        && attachment.Nexus == request.Nexus
        && attachment.LastAbort <= request.AbortsAtArrival
        && !request.IsAborted
            ? attachment
            : null;

    private PendingWrite NewWrite(string port, bool isAtomic)
    {
        var mustWait = isAtomic || _writes.Exists(write => write.IsAtomic);
        return new(port, isAtomic, mustWait ? WhenEnded(write => isAtomic || write.IsAtomic) : Task.CompletedTask);
    }

    private Task WhenEnded(Func<PendingWrite, bool> filter) =>
        Task.WhenAll(_writes.Where(filter).Select(write => write.Task));

    private sealed class Attachment(Nexus nexus)
    {
        public Nexus Nexus => nexus;

        public Queue<Sense> Attentions { get; } = new([Sense.PowerOnOrReset]);

        public long LastAbort { get; set; }

        public void Raise(Sense attention)
        {
            if (!Attentions.Contains(attention))
                Attentions.Enqueue(attention);
        }
    }
}
