using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// What a batch is about to do, stored in the index before the first rename. After a crash, it tells the endpoint's own
/// half-finished changes from a user's.
/// </summary>
internal static class IntentJournal
{
    private const string Key = "intents";

    public static void Write(FileIndex index, IEnumerable<BatchItem> items)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        HashSet<SyncPath> parents = [];
        foreach (var item in items)
        {
            if (!Environment.IsPrivilegedProcess)
            {
                foreach (
                    var parent in new[] { item.Path.Parent, (item.Origin?.Path ?? item.Path).Parent }.Where(parents.Add)
                )
                {
                    if (
                        index.Get(parent) is { Kind: EntryKind.Directory } row
                        && WritableDirectory.IsReadOnly(row.OnDisk.Mode)
                    )
                        Write(writer, new(Step.Unlock, row));
                }
            }

            if (Describe(index, item) is { } intent)
                Write(writer, intent);
        }

        if (buffer.Length == 0)
            return;
        index.SetValue(Key, buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
        index.Commit(durable: true);
    }

    public static bool IsPending(FileIndex index) => index.GetValue(Key).Length > 0;

    public static void Clear(FileIndex index) => index.SetValue(Key, []);

    /// <summary>Records the operations that happened, and completes those that had begun.</summary>
    public static void Recover(Replica replica, PathExaminer examiner)
    {
        using var reader = new BinaryReader(new MemoryStream(examiner.Index.GetValue(Key)));
        if (reader.BaseStream.Length == 0)
            return;
        var recorder = new RowRecorder(replica, examiner.Index);
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            try
            {
                Recover(replica, examiner.Index, recorder, Read(reader));
            }
            catch (LinuxError)
            {
                // The next scan takes the path as it is.
            }
        }

        recorder.Links.RefreshAll();
        foreach (var volume in examiner.Index.Mounts.Prepend(SyncPath.Root))
        {
            using var top = replica.Root.TryOpenDirectory(volume, toRead: true);
            if (top is not null)
                FileSync.FlushFileSystem(top);
        }

        Clear(examiner.Index);
    }

    private static Intent? Describe(FileIndex index, BatchItem item)
    {
        var operation = item.Operation;
        var current = operation.ExpectedSequence == 0 ? null : index.Get(item.Path);
        var isInPlace =
            operation.Kind == OperationKind.SetMetadata
            || (current?.Kind, item.Entry.Kind) == (EntryKind.Directory, EntryKind.Directory);
        var intent =
            isInPlace
                ? (
                    current is { Entry.Exists: true } && current.Entry.Metadata != item.Entry.Metadata
                        ? new Intent(Step.Update, Renamed(current))
                        : null
                )
            : item.Staged is { } staged ? new(Step.Place, staged.Row) { Staged = staged.Location.Name.ToArray() }
            : operation.Kind == OperationKind.Delete ? new(Step.Delete, new(item.Entry))
            : new(operation.Kind == OperationKind.Move ? Step.Move : Step.Place, Renamed(item.Origin!));
        return intent is null
            ? null
            : intent with
            {
                Expected = operation.ExpectedSequence,
                IsResolution = operation.IsResolution,
                Origin = operation.Kind == OperationKind.Move ? item.Origin!.Path : SyncPath.Root,
                OriginVersion = operation.OriginVersion,
            };

        IndexRow Renamed(IndexRow row) =>
            row with
            {
                Entry = item.Entry with { Hash = row.Entry.Hash },
                Observed = row.OnDisk,
            };
    }

    private static void Recover(Replica replica, FileIndex index, RowRecorder recorder, Intent intent)
    {
        var row = intent.Row;
        var current = index.Get(row.Path);
        if (intent.Step != Step.Unlock && (current?.Entry.Sequence ?? 0) != intent.Expected)
            return;
        using var parent = replica.Root.TryOpenDirectory(row.Path.Parent);
        var target = new Location(parent!, row.Path.Name);
        var stat = parent is null ? null : target.TryStat();
        if (stat is null && intent.Step == Step.Delete)
            recorder.Tombstone(row.Path, row.Entry.Version, intent.IsResolution);
        if (stat is null && parent is not null && current is { Entry.Exists: true })
            stat = FinishRename(replica, index, intent, target);
        if (stat is not { } found || (found.Kind, found.Identity.Inode) != (row.Kind, row.Stat.Inode))
            return;

        if (intent.Step == Step.Unlock)
        {
            using var directory = replica.Root.OpenDirectory(row.Path);
            if (found.Mode == WritableDirectory.Unlocked(row.OnDisk.Mode))
                _ = directory.SetMode(row.OnDisk.Mode);
            return;
        }

        if (intent.Step == Step.Update && found.Identity == row.Stat)
            return;
        var isIntact =
            found.Identity.Size == row.Stat.Size
            && (
                found.Identity.Modified == row.Stat.Modified
                || found.Identity.Modified == row.Entry.Metadata.ModifiedNanoseconds
            );
        var asFound = row with
        {
            Stat = found.Identity,
            Observed = MetadataReader.Of(found),
            IsRacy = row.Kind == EntryKind.File,
        };

        // The inode number alone proves nothing: a user's new file may have got it.
        if (!isIntact && row.Kind != EntryKind.Directory)
            return;
        if (intent.Step == Step.Place && row.Kind != EntryKind.Directory)
            recorder.Placed(target, row with { IsRacy = true }, intent.IsResolution);
        else
            recorder.Update(target, asFound, row.Entry, intent.IsResolution);

        using var origin = intent.Origin.IsRoot ? null : replica.Root.TryOpenFile(intent.Origin);
        if (!intent.Origin.IsRoot && origin is null)
            recorder.Tombstone(intent.Origin, intent.OriginVersion, isResolution: false);
    }

    // The crash came between moving the old file aside and renaming the new one.
    private static DiskStat? FinishRename(Replica replica, FileIndex index, Intent intent, Location target)
    {
        using var directory =
            intent.Step == Step.Move ? replica.Root.TryOpenDirectory(intent.Origin.Parent)
            : intent.Staged.Length > 0 ? StagingArea.TryOpen(replica, index.VolumeOf(intent.Row.Path))
            : null;
        if (directory is null)
            return null;
        var source = new Location(directory, intent.Step == Step.Move ? intent.Origin.Name : intent.Staged);
        if (source.TryStat() is { } stat && stat.Identity.EqualsExceptCtime(intent.Row.Stat))
            source.TryMoveTo(target);
        return target.TryStat();
    }

    private static void Write(BinaryWriter writer, Intent intent)
    {
        writer.Write((byte)intent.Step);
        RowCodec.WriteBytes(writer, intent.Row.Path.Bytes);

        // Rows follow each other here, so an older build could not skip the versions of their parts.
        RowCodec.Write(
            writer,
            intent.Row with
            {
                Entry = intent.Row.Entry with { Parts = default, Earlier = default },
            }
        );
        writer.Write7BitEncodedInt64(intent.Expected);
        writer.Write(intent.IsResolution);
        RowCodec.WriteBytes(writer, intent.Staged);
        RowCodec.WriteBytes(writer, intent.Origin.Bytes);
        RowCodec.WriteBytes(writer, intent.OriginVersion.Bytes);
    }

    private static Intent Read(BinaryReader reader)
    {
        try
        {
            return new((Step)reader.ReadByte(), RowCodec.Read(reader, SyncPath.Create(RowCodec.ReadBytes(reader))))
            {
                Expected = reader.Read7BitEncodedInt64(),
                IsResolution = reader.ReadBoolean(),
                Staged = RowCodec.ReadBytes(reader),
                Origin = SyncPath.Create(RowCodec.ReadBytes(reader)),
                OriginVersion = VersionVector.FromBytes(RowCodec.ReadBytes(reader)),
            };
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException or HoldfastException)
        {
            throw IndexException.Damage("the intents are invalid");
        }
    }

    // The numbers are stored.
    private enum Step : byte
    {
        Place = 0,
        Move = 1,
        Update = 2,
        Delete = 3,
        Unlock = 4,
    }

    /// <param name="Row">The entry to record, with the stat identity of the file that is to have it.</param>
    private sealed record Intent(Step Step, IndexRow Row)
    {
        public long Expected { get; init; }

        public bool IsResolution { get; init; }

        public byte[] Staged { get; init; } = [];

        public SyncPath Origin { get; init; }

        public VersionVector OriginVersion { get; init; }
    }
}
