using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Files that are restored together: what they need of one pack is read once and written to all places.</summary>
/// <remarks>
/// An existing file gets a <see cref="Replacement"/>. Where that is impossible, it is written in place at the end,
/// once the vault has delivered all that it needs.
/// </remarks>
internal sealed class RestoreBatch(IRestoreSource vault, TargetRoot target, RestoreRequest request, RestoreLog log)
{
    /// <summary>So many pieces are planned at once: that bounds the memory.</summary>
    public const int MaxPieces = 400_000;

    private const int EarlyWriteBackBytes = 256 * 1024;
    private const int HoleBytes = 4096;
    private const int MaxWorkers = 64;

    private readonly List<RestoredFile> _files = [];
    private readonly Dictionary<BlobId, List<Place>> _packs = [];

    private delegate void Receiver(Place place, ReadOnlySpan<byte> content, CancellationToken cancellationToken);

    private Replacements Replacements =>
        LazyInitializer.EnsureInitialized(ref field, () => new(target, request, log, FailOrPostpone));

    /// <summary>Gets how many pieces the files have.</summary>
    public int Pieces { get; private set; }

    public void Add(RestoredFile file)
    {
        _files.Add(file);
        Pieces += file.Node.Content!.Count + 1;
    }

    /// <summary>Restores the files' contents and metadata.</summary>
    /// <param name="deleteExtra">Is called before the files are written, if they may not fit otherwise.</param>
    public async Task RunAsync(bool isLast, Action? deleteExtra, CancellationToken cancellationToken)
    {
        var workers = request.Workers ?? Math.Min(vault.IsNear ? Environment.ProcessorCount + 1 : 2 * Environment.ProcessorCount, MaxWorkers);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = workers, CancellationToken = cancellationToken };
        try
        {
            // What is there already is read and compared, which is work for all processors; for new files there is
            // nothing to read.
            await Parallel.ForAsync(0, _files.Count, parallel, (at, token) =>
            {
                if (Plan(_files[at], token) is { } places && _files[at].Replacement?.IsImpossible != true)
                    AddToPacks(places);
                return ValueTask.CompletedTask;
            });
            if (isLast) log.KnowTotals();
            if (request.DryRun) return;

            if (deleteExtra is not null && !HasRoom(LinuxPath.Of("."), _files.Sum(file => file.BytesToWrite) * 11 / 10))
            {
                await ConfirmPacksAsync(parallel);
                deleteExtra();
            }

            await ReadPacksAsync(Write, parallel);
            Replacements.Commit();
            await WriteInPlaceAsync(parallel);
        }
        finally
        {
            // After a cancellation or a vault error. These have their full size, so nothing else gives them away.
            Replacements.Commit();
            foreach (var file in _files.Where(file => file is { IsStarted: true, Remaining: > 0 }))
            {
                if (file.Replacement is not null) Replacements.Discard(file);
                else Fail(file, "This file is incomplete, because the restore stopped while writing it. Restore "
                    + "it again, and overwrite it.");
            }
        }

        if (isLast) return;
        // The runtime would collect this plan only after the next one has grown beside it.
        _files.Clear();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    private async Task ReadPacksAsync(Receiver receive, ParallelOptions parallel)
    {
        await ConfirmPacksAsync(parallel, receive);
        _packs.Clear();
    }

    /// <summary>Reads all that is planned, and fails the files whose data the vault cannot deliver.</summary>
    private Task ConfirmPacksAsync(ParallelOptions parallel, Receiver? receive = null) =>
        Parallel.ForEachAsync(_packs, parallel, (pack, token) =>
            ReadAsync(pack.Key, new(pack.Value), receive ?? (static (_, _, _) => { }), token));

    private bool HasRoom(LinuxPath path, long bytes)
    {
        using var open = target.Open(path, LibC.PathOnly);
        return VolumeStat.Of(open) is var disk && (disk.TotalBytes == 0 || disk.FreeBytes >= bytes);
    }

    /// <summary>
    /// Fails the files that would grow beyond the free space, while they still have their old content.
    /// </summary>
    private void RequireRoomInPlace(List<RestoredFile> files)
    {
        var planned = 0L;
        foreach (var file in files)
        {
            try
            {
                var size = (long)(target.TryStat(file.Path)?.Size ?? 0);
                var growth = file.Replacement!.Places.Where(place => place.Count == 1)
                    .Sum(place => Math.Clamp(place.Offset + place.Length - size, 0, place.Length));
                if (growth > 0 && !HasRoom(file.Path, planned + growth))
                    throw new LinuxError(Errno.NoSpace, "write", "its new content does not fit, so it is unchanged");
                planned += growth;
            }
            catch (LinuxError error)
            {
                Fail(file, error.Message, inTarget: true);
            }
        }
    }

    private async Task WriteInPlaceAsync(ParallelOptions parallel)
    {
        var files = _files.FindAll(file => file is { HasFailed: false, Replacement.IsImpossible: true });
        files.ForEach(file => AddToPacks(file.Replacement!.Places));
        await ConfirmPacksAsync(parallel);
        _packs.Clear();
        RequireRoomInPlace(files.FindAll(file => !file.HasFailed));
        foreach (var file in files.Where(file => !file.HasFailed))
        {
            Replacements.Discard(file);
            var places = file.Replacement!.Places;
            (file.Replacement, file.IsStarted, file.Remaining) = (null, false, places.Count);
            AddToPacks(places);
        }

        await ReadPacksAsync(Write, parallel);
    }

    private List<Place>? Plan(RestoredFile file, CancellationToken cancellationToken)
    {
        try
        {
            if (TryDefer(file)) return null;
            var places = file.Existed ? Differing(file, cancellationToken) : All(file, cancellationToken);
            if (places is null) return null;
            var kind = !file.Existed ? RestoreActionKind.Create : places.Count == 0 && !WasLonger(file) ? RestoreActionKind.Keep : RestoreActionKind.Update;
            if (file.Found == FoundFile.Shared && (kind == RestoreActionKind.Update || !HasMetadata(file)))
                (file.Found, places) = (FoundFile.Replaced, All(file, cancellationToken)!); // Found a moment ago.
            if (file.Found == FoundFile.Replaced)
                (kind, file.Replacement) = (RestoreActionKind.Update, new(file, places, compared: null));

            file.Remaining = places.Count;
            foreach (var place in places) file.BytesToWrite += place.Length;
            log.Tell(file.SnapshotPath, kind, file.BytesToWrite);
            log.AddFile((long)file.Node.Size, request.DryRun ? 0 : file.BytesToWrite);
            if (request.DryRun) return null;
            if (file.Found == FoundFile.Shared)
            {
                file.BeforeWrite?.Invoke();
            }
            else if (places.Count == 0)
            {
                using var open = OpenToWrite(file, cancellationToken);
                Finish(file, open);
            }

            return places;
        }
        catch (Exception error) when (error is LinuxError or HoldfastException { Kind: ErrorKind.Conflict })
        {
            Fail(file, error.Message, inTarget: error is LinuxError);
            return null;
        }
    }

    private bool TryDefer(RestoredFile file)
    {
        // Any later write would remove a file's capabilities.
        if (request.DeferContent is not { } defer || file.Found != FoundFile.None) return false;
        if (file.Node.ExtendedAttributes.Any(attribute => attribute.Name == "security.capability")) return false;
        if (file.Node.Content is [var first, ..] && request.Prepared?.HasAdded(first) == true) return false;
        using var open = target.Open(file.Path, LibC.WriteOnly | LibC.Create | LibC.Exclusive, 0x180);
        defer($"{request.Target}/{file.Path.Text}", file.Node);
        log.AddFile((long)file.Node.Size);
        Finish(file, open);
        return true;
    }

    private bool HasMetadata(RestoredFile file)
    {
        using var open = target.Open(file.Path, LibC.ReadOnly | LibC.NonBlocking);
        return MetadataWriter.IsThere(open, file.Node);
    }

    private bool WasLonger(RestoredFile file) => target.TryStat(file.Path) is { } stat && stat.Size != file.Node.Size;

    private List<Place>? All(RestoredFile file, CancellationToken cancellationToken)
    {
        var content = file.Node.Content!;
        List<Place> places = new(Math.Min(content.Count, MaxPieces));
        var offset = 0L;
        for (var at = 0; at < content.Count; at += places[^1].Count)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!TryFind(file, content[at], out var blob)) return null;
            var count = ContentCheck.CountRun(vault, content, at, blob.ContentLength, cancellationToken);
            places.Add(new(file, offset, blob, count));
            offset += places[^1].Length;
        }

        if ((ulong)offset == file.Node.Size) return places;
        Fail(file, $"Its blobs total {offset} bytes, but its recorded size is {file.Node.Size}.");
        return null;
    }

    private List<Place>? Differing(RestoredFile file, CancellationToken cancellationToken)
    {
        if (All(file, cancellationToken) is not { } places) return null;
        using var open = target.Open(file.Path, LibC.ReadOnly | LibC.NonBlocking);
        // The time of a SQLite database says nothing about the commits in its WAL or journal.
        if (file.BeforeWrite is null && request.Overwrite.Trusts(file.Node, open))
        {
            log.AddTrusted();
            return [];
        }

        var compared = FileStat.Of(open);
        List<Place> differing =
        [
            .. from place in places
            let hash = vault.HashOf(place.Blob.Id, cancellationToken)
            from part in ContentCheck.Differences(open, place.Offset, place.Blob, place.Count, hash, cancellationToken)
            select place with { Offset = part.Offset, Count = part.Count },
        ];
        if (differing.Count > 0 && file.Found == FoundFile.Own && !request.DryRun)
            file.Replacement = Replacements.Plan(file, differing, open, compared);
        return differing;
    }

    private bool TryFind(RestoredFile file, BlobId id, out PackedBlob blob)
    {
        if (vault.TryFind(id, out blob)) return true;
        Fail(file, $"Blob {id.ToShortString()} is missing from the vault.");
        return false;
    }

    private void AddToPacks(List<Place> places)
    {
        lock (_packs)
        {
            foreach (var place in places) (CollectionsMarshal.GetValueRefOrAddDefault(_packs, place.Blob.Pack, out _) ??= []).Add(place);
        }
    }

    private async ValueTask ReadAsync(BlobId pack, PackWork work, Receiver receive, CancellationToken cancellationToken)
    {
        try
        {
            await vault.ReadPackAsync(pack, work.Blobs, (blob, content) =>
            {
                foreach (var place in work.Take(blob)) receive(place, content.Span, cancellationToken);
                return ValueTask.CompletedTask;
            }, cancellationToken);
        }
        catch (HoldfastException bad) when (bad.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            // A damaged blob must not take its neighbours with it: what is left of the pack is tried blob by blob.
            foreach (var (blob, places) in work.Rest()) await ReadAloneAsync(blob, places, receive, cancellationToken);
        }
    }

    private async ValueTask ReadAloneAsync(
        PackedBlob blob, IReadOnlyList<Place> places, Receiver receive, CancellationToken cancellationToken)
    {
        try
        {
            var content = await vault.LoadAsync(BlobKind.Data, blob.Id, cancellationToken);
            foreach (var place in places) receive(place, content, cancellationToken);
        }
        catch (HoldfastException bad) when (bad.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            foreach (var place in places) Fail(place.File, bad.Message);
        }
    }

    private void Write(Place place, ReadOnlySpan<byte> content, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var file = place.File;
        if (file.HasFailed || file.Replacement?.IsImpossible == true) return;
        try
        {
            var isFirst = file.Found == FoundFile.None && file.Node.Content!.Count == 1;
            using var open = isFirst ? target.Open(file.Path, LibC.WriteOnly | LibC.Create | LibC.Exclusive, 0x180)
                : OpenToWrite(file, cancellationToken);
            var written = 0L;
            var isHole = request.Sparse && Images.ZeroBlobs.IsZero(content)
                && (!file.HasOldContent || TryPunch(open, place));
            if (isHole) log.AddProgress(place.Length);
            for (var at = place.Offset; !isHole && at < place.Offset + place.Length; at += content.Length)
            {
                if (at > place.Offset) cancellationToken.ThrowIfCancellationRequested();
                written += request.Sparse && !file.HasOldContent ? WriteData(open, content, at)
                    : WriteAll(open, content, at);
                log.AddProgress(content.Length);
            }

            log.AddWritten(written);
            if (isFirst && written < content.Length && content is [.., 0] && LibC.ftruncate(open.Number, content.Length) != 0) throw LinuxError.Last("truncate");
            // Lets the disk work meanwhile. It waits for nothing, so the final sync still reports every error.
            if (request.Sync && content.Length >= EarlyWriteBackBytes) _ = LibC.sync_file_range(open.Number, place.Offset, place.Length, LibC.StartWriteBack);
            if (file.Written()) Finish(file, open);
        }
        catch (LinuxError error)
        {
            FailOrPostpone(file, error);
        }
    }

    /// <summary>Creates or resizes a file only when its first data has arrived, so that an interruption leaves few files incomplete.</summary>
    private Descriptor OpenToWrite(RestoredFile file, CancellationToken cancellationToken)
    {
        lock (file)
        {
            var path = file.Replacement is { } replacement ? file.Directory.Child(replacement.Name) : file.Path;
            if (file.IsStarted || file.HasFailed) return target.Open(path, LibC.ReadWrite);
            if (file.Replacement is not null) file.IsStarted = true; // From here on, there may be a file to discard.
            else if (file.Existed) file.Granted |= target.GrantOwner(path, UnixFileMode.UserWrite);
            var open = file.Replacement is not null ? Replacements.Create(file, cancellationToken)
                : target.Open(path, LibC.ReadWrite | (file.Existed ? 0 : LibC.Create | LibC.Exclusive),
                    file.Existed ? 0 : 0x180u);
            try
            {
                if (file.Replacement is null) file.BeforeWrite?.Invoke();
                file.IsStarted = true;
                if (LibC.ftruncate(open.Number, (long)file.Node.Size) == 0) return open;
                throw LinuxError.Last("truncate");
            }
            catch
            {
                open.Dispose();
                throw;
            }
        }
    }

    private static long WriteAll(Descriptor file, ReadOnlySpan<byte> content, long offset)
    {
        file.Write(content, offset);
        return content.Length;
    }

    // Where something was, zeros must be made: a hole where that can be, else written.
    private static bool TryPunch(Descriptor file, Place place) =>
        LibC.fallocate(file.Number, LibC.PunchHole | LibC.KeepSize, place.Offset, place.Length) == 0;

    // A new file is all hole: blocks of zeros stay so.
    internal static long WriteData(Descriptor file, ReadOnlySpan<byte> content, long offset)
    {
        var written = 0L;
        var begin = 0; // Of data not written yet.
        var at = 0;
        while (at < content.Length)
        {
            // Blocks are the file's, not the chunk's.
            var end = (int)Math.Min(content.Length, ((offset + at + HoleBytes) / HoleBytes * HoleBytes) - offset);
            if (content[at] == 0 && !content[at..end].ContainsAnyExcept((byte)0))
            {
                if (at > begin) written += WriteAll(file, content[begin..at], offset + begin);
                begin = end;
            }

            at = end;
        }

        return at > begin ? written + WriteAll(file, content[begin..], offset + begin) : written;
    }

    private void Finish(RestoredFile file, Descriptor open)
    {
        var isInPlace = file is { Existed: true, Replacement: null };
        var node = file.Replacement?.Label is { } label
            ? file.Node with { ExtendedAttributes = [.. file.Node.ExtendedAttributes, label] }
            : file.Node;
        if (MetadataWriter.Apply(open, isPathOnly: false, node, isInPlace, file.GetsAccessList && !isInPlace)
            is { } wrong)
            log.Report(file.SnapshotPath, FileIssueKind.Metadata, wrong);
        if (request.Sync && target.HasFuse) open.Sync();
        if (file.Replacement is not null) Replacements.Complete(file);
    }

    /// <summary>
    /// A file without room or permission for its replacement, or that is a mount point, is written in place.
    /// </summary>
    private void FailOrPostpone(RestoredFile file, LinuxError error)
    {
        lock (file)
        {
            var isRefused = error.Number is Errno.NoSpace or Errno.QuotaExceeded or Errno.AccessDenied
                or Errno.NotPermitted or Errno.ReadOnlyFileSystem or Errno.Busy or Errno.CrossDevice;
            if (file is { Found: FoundFile.Own, Replacement: { } replacement }
                && (isRefused || replacement.IsImpossible))
            {
                replacement.IsImpossible = true;
                Replacements.Discard(file);
                return;
            }
        }

        Fail(file, error.Message, inTarget: true);
    }

    private void Fail(RestoredFile file, string message, bool inTarget = false)
    {
        lock (file)
        {
            if (!request.DryRun) target.RevokeOwner(file.Path, file.Granted);
            if (!request.DryRun && file.Replacement is not null) Replacements.Discard(file);
            if (file.HasFailed) return;
            file.HasFailed = true;
        }

        log.Report(file.SnapshotPath, FileIssueKind.Unreadable, message, inTarget);
    }
}
