using Google.Protobuf;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;
using static Holdfast.Sync.Remote.WireLimits;

namespace Holdfast.Sync.Remote;

/// <summary>Validates a peer's messages and converts them to the model.</summary>
/// <remarks>Invalid input throws a <see cref="HoldfastException"/>, never anything else.</remarks>
internal static class WireDecoder
{
    // Linux's XATTR_NAME_MAX and XATTR_SIZE_MAX.
    private const int MaxAttributeName = 255;
    private const int MaxAttributeValue = 65536;
    private const uint MaxMode = 0xFFF;

    public static SyncPath[] Decode(Wire.Paths paths) => List(paths.Items, path => SyncPath.Create(path.Span));

    public static SyncEntry[] Decode(Wire.Entries entries) => List(entries.Items, Decode);

    public static SyncOperation[] Decode(Wire.Operations operations) => List(operations.Items, Decode);

    public static OperationResult[] Decode(Wire.Results results) => List(results.Items, Decode);

    public static ContentRequest[] Decode(Wire.FileRequests requests) => List(requests.Items, Decode);

    public static FileQuery[] Decode(Wire.Queries queries) => List(queries.Items, Decode);

    public static SyncAccount[] Decode(Wire.Accounts accounts) =>
        List(accounts.Items, one => new SyncAccount(
            one.IsGroup,
            one.HasId ? one.Id : null,
            one.HasName ? Name(one.Name) : null
        ));

    public static VersionPage Decode(Wire.Versions versions) =>
        new(List(versions.Items, Decode), List(versions.Problems, problem => Decode(problem)!));

    public static ReadOnlyMemory<byte>[] Decode(Wire.Signatures signatures) => List(signatures.Items, Signature);

    public static ReadOnlyMemory<byte> Decode(Wire.Cursor cursor) =>
        Bytes(cursor.Data, ISyncEndpoint.MaxCursorLength, "a cursor");

    public static ReadOnlyMemory<byte> Decode(Wire.LockMessage message) =>
        Bytes(message.Data, MaxLockMessageLength, "a lock message");

    public static IndexState Decode(Wire.State state) => new(NotNegative(state.Sequence), NotNegative(state.Files));

    public static ReplicaInfo Decode(Wire.Replica replica) =>
        new(new(replica.Id), Name(replica.FilterId)) { Warning = Decode(replica.Warning) };

    public static VersionQuery Decode(Wire.VersionFilter filter) =>
        new(SyncPath.Create(filter.Path.Span), filter.HasSince ? Time(filter.Since) : null, filter.LastRun);

    public static OpenRequest Decode(Wire.Opening opening) =>
        new()
        {
            SyncId = Name(opening.SyncId),
            Epoch = NotNegative(opening.Epoch),
            Writable = opening.Writable,
            NarrowsLostGroups = opening.NarrowsLostGroups,
            CreateRoot = opening.CreateRoot,
            RootMetadata = Decode(opening.RootMetadata),
            DryRun = opening.DryRun,
            Watch = opening.Watch,
        };

    public static EndpointDescription Decode(Wire.Description description) =>
        new()
        {
            HostName = Name(description.HostName),
            MachineId = Name(description.MachineId),
            Root = description.Root,
            MountPoint = description.MountPoint,
            Lineage = List(description.Lineage, Name),
            Account = Name(description.Account),
            Revision = description.Revision,
            Exists = description.Exists,
            IsFile = description.IsFile,
            Histories = List(description.Histories, Name),
            HistoryReplicas = List(description.HistoryReplicas, value => new ReplicaId(value)),
            DiskId = description.DiskId,
            RootMetadata = Decode(description.RootMetadata),
            CanRead = description.CanRead,
            CanWrite = description.CanWrite,
            CanSetOwner = description.CanSetOwner,
            FileSystem = Name(description.FileSystem),
            FreeBytes = NotNegative(description.FreeBytes),
            LockProblem = description.LockProblem is "" ? null : Shorten(description.LockProblem),
            StateProblem = description.StateProblem is "" ? null : Shorten(description.StateProblem),
        };

    /// <summary>Text for a system call, such as a path.</summary>
    public static string Text(ByteString bytes, int maxLength)
    {
        Require(bytes.Length <= maxLength && !bytes.Span.Contains((byte)0), "a name is too long or contains NUL");
        return ByteText.Decode(bytes.Span);
    }

    private static SyncEntry Decode(Wire.Entry entry)
    {
        var kind = Defined((EntryKind)entry.Kind);
        Require(entry.Mode <= MaxMode, "a mode is invalid");
        Require(
            entry.LinkTarget.Length <= SyncPath.MaxLength && !entry.LinkTarget.Span.Contains((byte)0),
            "a symlink's target is too long or contains NUL"
        );
        return new()
        {
            Path = EntryPath(entry.Path),
            Kind = kind,
            Version = VersionVector.FromBytes(entry.Version.Span),
            Parts = new(
                VersionVector.FromBytes(entry.ContentVersion.Span),
                VersionVector.FromBytes(entry.AccessVersion.Span)
            ),
            IsOnOtherFileSystem = entry.IsOnOtherFileSystem,
            Earlier = EarlierContents.FromBytes(entry.EarlierContents.Span),
            Sequence = NotNegative(entry.Sequence),
            Size = NotNegative(entry.Size),
            Hash = Hash(entry.Hash),
            Metadata = new()
            {
                Mode = entry.Mode,
                Uid = entry.Uid,
                Gid = entry.Gid,
                ModifiedNanoseconds = entry.ModifiedNanoseconds,
                Attributes = entry.Xattrs.Count == 0 ? [] : List(entry.Xattrs, Decode),
            },
            LinkTarget = entry.LinkTarget.IsEmpty ? default : entry.LinkTarget.Memory,
            LinkGroup = entry.LinkGroup,
            Problem = Decode(entry.Problem),
        };
    }

    public static EntryMetadata? Decode(Wire.RootMetadata? root)
    {
        if (root is null)
            return null;
        Require(root.Mode <= MaxMode, "a mode is invalid");
        return new()
        {
            Mode = root.Mode,
            Uid = root.Uid,
            Gid = root.Gid,
            Attributes = List(root.Xattrs, Decode),
        };
    }

    private static ExtendedAttribute Decode(Wire.Xattr attribute)
    {
        Require(!attribute.Name.IsEmpty, "an extended attribute has no name");
        var value = Bytes(attribute.Value, MaxAttributeValue, "an extended attribute");
        return new(Text(attribute.Name, MaxAttributeName), value.ToArray());
    }

    // The endpoint checks that the fields fit together.
    private static SyncOperation Decode(Wire.Operation operation) =>
        new()
        {
            Kind = Defined((OperationKind)operation.Kind),
            Entry = Decode(operation.Entry ?? throw SyncErrors.InvalidData("an operation has no entry")),
            ExpectedSequence = NotNegative(operation.ExpectedSequence),
            IsResolution = operation.IsResolution,
            ConflictPath = operation.HasConflictPath ? EntryPath(operation.ConflictPath) : null,
            Origin = operation.Origin is { } origin ? Decode(origin) : null,
            OriginVersion = VersionVector.FromBytes(operation.OriginVersion.Span),
        };

    private static OperationResult Decode(Wire.Result result) =>
        new(Defined((OperationOutcome)result.Outcome), NotNegative(result.Sequence), Decode(result.Problem));

    private static ContentRequest Decode(Wire.FileRequest request) =>
        new(
            Decode(request.File ?? throw SyncErrors.InvalidData("a request has no file")),
            Signature(request.Signature),
            NotNegative(request.Size)
        );

    private static FileQuery Decode(Wire.Query query)
    {
        Require(query.Limit is > 0 and <= FileQuery.MaxLimit, "a query's limit is out of range");
        return new(NotNegative(query.Size), Hash(query.Hash), query.LinkGroup, query.Limit);
    }

    private static KeptVersion Decode(Wire.OldVersion version) =>
        new()
        {
            Id = Name(version.Id),
            Path = EntryPath(version.Path),
            Kind = Defined((EntryKind)version.Kind),
            Size = NotNegative(version.Size),
            Modified = Time(version.Modified),
            KeptAt = Time(version.KeptAt),
            WasDeleted = version.WasDeleted,
            Run = Name(version.Run),
            IsUndone = version.IsUndone,
            Change = Defined((KeptChange)version.Change),
        };

    private static EntryReference Decode(Wire.Reference reference) =>
        new(EntryPath(reference.Path), NotNegative(reference.Sequence));

    private static SyncProblem? Decode(Wire.Problem? problem) =>
        problem is null ? null : new(Code(problem.Code), Shorten(problem.Message));

    private static ReadOnlyMemory<byte> Signature(ByteString bytes) =>
        Bytes(bytes, ContentRequest.MaxSignatureLength, "a signature");

    private static SyncPath EntryPath(ByteString bytes) =>
        bytes.IsEmpty ? throw SyncErrors.InvalidData("an entry has no path") : SyncPath.Create(bytes.Span);

    private static BlobId? Hash(ByteString bytes) =>
        bytes.Length switch
        {
            0 => null,
            BlobId.Length => new BlobId(bytes.Span),
            _ => throw SyncErrors.InvalidData("a hash has the wrong length"),
        };

    private static DateTimeOffset Time(long ticks) =>
        ticks >= 0 && ticks <= DateTimeOffset.MaxValue.UtcTicks
            ? new(ticks, TimeSpan.Zero)
            : throw SyncErrors.InvalidData("a time is out of range");
}
