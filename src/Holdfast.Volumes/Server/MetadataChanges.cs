using System.Collections.Concurrent;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Changes names and attributes exactly once, and durably before the reply.</summary>
/// <remarks>
/// Under the locks of its files, the journal gets the intent, the change and its record. A crash keeps a prefix of the
/// journal, so nothing has touched the name of a change that lacks its record. Commits run outside the locks.
/// </remarks>
internal sealed class MetadataChanges(
    VolumeState state,
    ExportedTree tree,
    OpenFiles open,
    Orphans orphans,
    Action beforeRecord
)
{
    public const int RenameExchange = 2;

    private const int RenameNoReplace = 1;

    private readonly FileLocks _locks = new();
    private readonly GroupCommit _journal = new();
    private readonly ConcurrentDictionary<(Seat Seat, int Slot), (FileId Directory, byte[] Name)> _uncommitted = [];

    /// <summary>Gets or sets whether every later server will recover all lanes.</summary>
    public bool UsesAllLanes { get; set; }

    /// <summary>
    /// Writes the missing records if the last server crashed after changes. It runs before any request.
    /// </summary>
    public void Recover()
    {
        foreach (var lane in state.Lanes)
            Recover(lane);
    }

    /// <summary>Returns the files that a change would alter now, beginning with that of the request.</summary>
    public ChangeTarget[] TargetsOf(in Request request, ReadOnlySpan<byte> payload) =>
        request.Operation switch
        {
            Operation.Link => [new(request.File), new(request.Other)],
            Operation.Unlink or Operation.RemoveDirectory => TargetsOfRemoval(
                request.Operation,
                request.File,
                Names.First(payload)
            ),
            Operation.Rename =>
            [
                .. TargetsOfRemoval(request.Operation, request.File, Names.First(payload)),
                .. TargetsOfRemoval(request.Operation, request.Other, Names.Second(payload)),
            ],
            _ => [new(request.File)],
        };

    /// <summary>Makes a change, or returns null if it would no longer alter exactly these targets.</summary>
    public ChangeRecord? TryApply(Seat seat, in Request request, ReadOnlySpan<byte> payload, ChangeTarget[] targets)
    {
        var name = NameOf(request, payload);
        using var subject = tree.Locate(request.File);
        var removed = new List<BackingHandle?>(); // Closing a deleted file frees its blocks, which can take long.
        try
        {
            ChangeRecord record;
            using (_locks.Enter(targets.Select(target => target.File)))
            {
                if (!TargetsOf(request, payload).SequenceEqual(targets))
                    return null;
                if (request.Operation.CreatesName())
                    _uncommitted[(seat, request.Slot)] = (request.File, name);
                record = ChangeAndRecord(seat, request, subject, name, payload, removed);
            }

            if (record.Error == 0)
                _journal.Commit();
            return record;
        }
        finally
        {
            _uncommitted.TryRemove((seat, request.Slot), out _);
            removed.ForEach(file => file?.Dispose());
        }
    }

    /// <summary>
    /// Makes a name that was found durable. Otherwise a power cut could take away a file that is open.
    /// </summary>
    public void CommitIfNew(FileId id, BackingHandle directory, byte[] name)
    {
        if (!_uncommitted.Any(change => change.Value.Directory == id && change.Value.Name.AsSpan().SequenceEqual(name)))
            return;
        using var opened = directory.Reopen(LibC.Directory);
        state.Health.Require(() => opened.Sync(dataOnly: false));
    }

    /// <summary>
    /// Registers an open file. For a deleted one, ESTALE makes the client's kernel look the path up again.
    /// </summary>
    /// <returns>The file's size. The session is told of any later growth.</returns>
    public long Open(Seat seat, in Request request)
    {
        using var file = tree.Locate(request.File);
        lock (_locks[request.File])
        {
            if (file.Stat().Links == 0)
                throw new FuseException(Errno.Stale);
            open.Add(seat.Number, request.Handle, request.File, request.Flags);
        }

        return (long)file.Stat().Size;
    }

    public void RemoveIfUnused(FileId orphan)
    {
        if (!orphans.Contains(orphan))
            return;
        BackingHandle? file;
        lock (_locks[orphan])
            file = orphans.IsUnused(orphan) ? orphans.Remove(orphan) : null;
        file?.Dispose();
    }

    private void Recover(IntentLane lane)
    {
        var intent = lane.Read();
        var request = intent.Request;
        var seat = state.Seats.FirstOrDefault(seat => !seat.IsFree && seat.Session == intent.Session);
        if (seat is null || seat[request.Slot].RequestId >= request.Id)
            return;
        try
        {
            using var subject = tree.Locate(request.File);
            using var file = Observe(request, subject, [.. Names.First(intent.Name), 0], out var now);
            if (now != intent.Before)
                seat.Save(request.Slot, new(request.Id, File: now, Mode: file?.Stat().Mode ?? 0u));
        }
        catch (FuseException error) when (error.Number == Errno.Stale)
        {
            // The directory was already deleted, so the change cannot have succeeded.
        }

        lane.Clear();
    }

    // Recalling a directory's name detaches what other nodes have mounted on it, so a futile removal names none.
    private ChangeTarget[] TargetsOfRemoval(Operation operation, FileId parent, ReadOnlySpan<byte> name)
    {
        var terminated = VisibleName(parent, name);
        using var directory = tree.Locate(parent);
        using var file = directory.Find(terminated);
        if (file is null)
            return [new(parent)];
        var isFutile = operation == Operation.RemoveDirectory && !file.IsEmpty();
        return [new(parent, isFutile ? null : name.ToArray()), new(tree.Identify(file))];
    }

    private ChangeRecord ChangeAndRecord(
        Seat seat,
        in Request request,
        BackingHandle subject,
        byte[] name,
        ReadOnlySpan<byte> payload,
        List<BackingHandle?> removed
    )
    {
        var lane = state.Lanes[UsesAllLanes ? (seat.Number + request.Slot) % state.Lanes.Count : 0];
        lock (lane.Lock)
        {
            var isCtimeOnly = ChangesOnlyCtime(request, subject, payload);
            removed.Add(WriteIntent(lane, seat, request, subject, name));
            var record = Change(request, subject, name, payload, removed);
            state.Health.Require(beforeRecord);
            if (!isCtimeOnly)
                _journal.Record(seat, request.Slot, record);
            if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0)
                open.Add(seat.Number, request.Handle, record.File, request.Flags);
            return record;
        }
    }

    /// <summary>Archivers set the owner and mode that a new file already has. That needs no commit of its own.</summary>
    private static bool ChangesOnlyCtime(in Request request, BackingHandle file, ReadOnlySpan<byte> payload)
    {
        const uint Permissions = 0x1FF;
        const uint AllModeBits = 0xFFF;
        if (request.Operation != Operation.SetAttributes)
            return false;
        var (changes, now) = (Wire.Read<AttributeChanges>(payload), file.Stat());
        return !changes.SetsTimes
            && (now.Mode & AllModeBits) <= Permissions
            && (changes.Mode == AttributeChanges.Unchanged || (changes.Mode & AllModeBits) == (now.Mode & AllModeBits))
            && (changes.User == AttributeChanges.Unchanged || changes.User == now.User)
            && (changes.Group == AttributeChanges.Unchanged || changes.Group == now.Group)
            && !file.HasXattrs();
    }

    private byte[] NameOf(in Request request, ReadOnlySpan<byte> payload) =>
        request.Operation switch
        {
            Operation.SetAttributes => [],
            Operation.SetXattr or Operation.RemoveXattr => Names.First(payload) is { Length: <= Names.MaxLength } name
                ? [.. name, 0]
                : throw new FuseException(Errno.OutOfRange),
            _ => VisibleName(request.File, Names.First(payload)),
        };

    private byte[] VisibleName(FileId directory, ReadOnlySpan<byte> name) =>
        Names.Component(name) is var component && tree.IsHidden(directory, component)
            ? throw new FuseException(Errno.NotPermitted)
            : component;

    private BackingHandle? WriteIntent(
        IntentLane lane,
        Seat seat,
        in Request request,
        BackingHandle subject,
        byte[] name
    )
    {
        if (request.Operation == Operation.SetAttributes)
            return null; // Repeating it changes nothing.
        var intent = new Intent { Session = seat.Session, Request = request };
        name.CopyTo(intent.Name);
        var file = Observe(request, subject, name, out intent.Before);
        try
        {
            lane.Write(intent);
            return file;
        }
        catch
        {
            file?.Dispose();
            throw;
        }
    }

    /// <summary>Finds what a name refers to. Every change whose repetition would differ also changes that.</summary>
    private BackingHandle? Observe(in Request request, BackingHandle subject, byte[] name, out FileId id)
    {
        if (request.Operation is Operation.SetXattr or Operation.RemoveXattr)
        {
            id = subject.GetXattr(name.AsSpan(..^1)) is null ? default : request.File;
            return null;
        }

        var file = subject.Find(name);
        id = file is null ? default : tree.Identify(file);
        return file;
    }

    private ChangeRecord Change(
        in Request request,
        BackingHandle subject,
        byte[] name,
        ReadOnlySpan<byte> payload,
        List<BackingHandle?> removed
    )
    {
        try
        {
            switch (request.Operation)
            {
                case Operation.SetAttributes:
                    Wire.Read<AttributeChanges>(payload).ApplyTo(subject);
                    return new(request.Id, File: request.File, Mode: subject.Stat().Mode);
                case Operation.SetXattr:
                    subject.SetXattr(
                        name.AsSpan(..^1),
                        Names.Second(payload),
                        request.Flags,
                        ClearsSetGroupId(request, subject, name.AsSpan(..^1))
                    );
                    return new(request.Id);
                case Operation.RemoveXattr:
                    subject.RemoveXattr(name.AsSpan(..^1));
                    return new(request.Id);
                case Operation.RemoveDirectory:
                    subject.Remove(name, LibC.AtRemoveDirectory);
                    return new(request.Id);
                case Operation.Unlink:
                    RemoveName(subject, name, isReplaced: false, removed, () => subject.Remove(name));
                    return new(request.Id);
                case Operation.Rename:
                    Rename(request, subject, name, VisibleName(request.Other, Names.Second(payload)), removed);
                    return new(request.Id);
                default:
                    Create(request, subject, name, payload);
                    using (var created = Observe(request, subject, name, out var id))
                        return new(request.Id, File: id, Mode: created?.Stat().Mode ?? 0u);
            }
        }
        catch (FuseException error)
        {
            state.Probe();
            return new(request.Id, Error: error.Number);
        }
    }

    private void Create(in Request request, BackingHandle directory, byte[] name, ReadOnlySpan<byte> payload)
    {
        if (request.Operation == Operation.Link)
        {
            using var existing = tree.Locate(request.Other);
            if (orphans.Describe(request.Other, existing).Links == 0)
                throw new FuseException(Errno.NoSuchFile);
            directory.Link(name, existing);
            return;
        }

        using var creator = new FileCreator(request.User, request.Group, request.Umask);
        if (request.Operation == Operation.MakeDirectory)
            directory.MakeDirectory(name, request.Mode);
        else if (request.Operation == Operation.Symlink)
            directory.Symlink(name, Names.Second(payload));
        else
            directory.MakeNode(name, request.Mode, (ulong)request.Length);
    }

    private void Rename(
        in Request request,
        BackingHandle from,
        byte[] name,
        byte[] newName,
        List<BackingHandle?> removed
    )
    {
        using var to = tree.Locate(request.Other);
        if (request.Flags == 0)
            RemoveName(to, newName, isReplaced: true, removed, () => from.Rename(name, to, newName, 0));
        else if (request.Flags is RenameNoReplace or RenameExchange)
            from.Rename(name, to, newName, request.Flags);
        else
            throw new FuseException(Errno.InvalidArgument);
    }

    private void RemoveName(
        BackingHandle directory,
        byte[] name,
        bool isReplaced,
        List<BackingHandle?> removed,
        Action remove
    )
    {
        var file = directory.Find(name);
        removed.Add(file);
        var id = file is null ? default : tree.Identify(file);
        var isKept = file is not null && orphans.Keep(id, file, isReplaced);
        try
        {
            remove();
        }
        catch (FuseException) when (isKept)
        {
            removed.Add(orphans.Remove(id));
            throw;
        }
    }

    // An older client does not pass on its kernel's decision, and sends only the caller's primary group.
    private static bool ClearsSetGroupId(in Request request, BackingHandle file, ReadOnlySpan<byte> name) =>
        request.Has(RequestOptions.ClearSetId)
        || (
            request.User != 0
            && FuseXattr.IsAccessAcl(name)
            && file.Stat() is { IsRegularFile: true } status
            && status.Group != request.Group
        );
}
