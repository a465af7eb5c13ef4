using System.Collections.Concurrent;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Changes names and attributes exactly once, and durably before the reply.</summary>
/// <remarks>
/// Under one lock, the journal gets the intent, the change and its record. A crash keeps a prefix of the journal, so at
/// most one change lacks its record, and nothing has touched its name since. Commits run outside the lock and merge.
/// </remarks>
internal sealed class MetadataChanges(
    VolumeState state,
    ExportedTree tree,
    OpenFiles open,
    Orphans orphans,
    Action beforeRecord
)
{
    private const int RenameNoReplace = 1;
    private const int RenameExchange = 2;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<(Seat Seat, int Slot), (FileId Directory, byte[] Name)> _uncommitted = [];

    /// <summary>
    /// Writes the missing record if the last server crashed after a change. It runs before any request.
    /// </summary>
    public void Recover()
    {
        var intent = state.ReadIntent();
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

        state.WriteIntent(default);
    }

    public ChangeRecord Apply(Seat seat, in Request request, ReadOnlySpan<byte> payload)
    {
        var name = NameOf(request, payload);
        using var subject = tree.Locate(request.File);
        var removed = new List<BackingHandle?>(); // Closing a deleted file frees its blocks, which can take long.
        try
        {
            ChangeRecord record;
            lock (_lock)
            {
                if (request.Operation.CreatesName())
                    _uncommitted[(seat, request.Slot)] = (request.File, name);
                removed.Add(WriteIntent(seat, request, subject, name));
                record = Change(request, subject, name, payload, removed);
                state.Health.Require(beforeRecord);
                seat.Save(request.Slot, record);
                if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0)
                    open.Add(seat.Number, request.Handle, record.File);
            }

            if (record.Error == 0)
                seat.Commit();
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
    public void Open(Seat seat, ulong handle, FileId id)
    {
        using var file = tree.Locate(id);
        lock (_lock)
        {
            if (file.Stat().Links == 0)
                throw new FuseException(Errno.Stale);
            open.Add(seat.Number, handle, id);
        }
    }

    public void RemoveIfUnused(FileId orphan)
    {
        if (!orphans.Contains(orphan))
            return;
        BackingHandle? file;
        lock (_lock)
            file = orphans.IsUnused(orphan) ? orphans.Remove(orphan) : null;
        file?.Dispose();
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

    private BackingHandle? WriteIntent(Seat seat, in Request request, BackingHandle subject, byte[] name)
    {
        if (request.Operation == Operation.SetAttributes)
            return null; // Repeating it changes nothing.
        var intent = new Intent { Session = seat.Session, Request = request };
        name.CopyTo(intent.Name);
        var file = Observe(request, subject, name, out intent.Before);
        try
        {
            state.WriteIntent(intent);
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
                    SetAttributes(subject, Wire.Read<AttributeChanges>(payload));
                    return new(request.Id, File: request.File, Mode: subject.Stat().Mode);
                case Operation.SetXattr:
                    subject.SetXattr(
                        name.AsSpan(..^1),
                        Names.Second(payload),
                        request.Flags,
                        request.User,
                        request.Group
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

    private static unsafe void SetAttributes(BackingHandle file, AttributeChanges changes)
    {
        if (changes.SetsOwner || changes.IsEmpty) // chown(-1, -1) clears the set-ID bits.
            file.SetOwner(changes.User, changes.Group);
        if (changes.Mode != AttributeChanges.Unchanged)
            file.SetMode(changes.Mode);
        if (!changes.SetsTimes)
            return;
        var times = stackalloc[] { changes.Accessed, changes.Modified };
        fixed (byte* path = file.Path)
            BackingHandle.Check(LibC.utimensat(LibC.AtCurrentDirectory, path, (long*)times, 0));
    }
}
