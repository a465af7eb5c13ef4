using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Remote;

/// <summary>Converts the model to messages. Large byte arrays are shared, not copied.</summary>
internal static class WireEncoder
{
    public static ByteString Encode(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    public static ByteString Encode(SyncPath path) => ByteString.CopyFrom(path.Bytes);

    public static ByteString EncodeText(string text) => UnsafeByteOperations.UnsafeWrap(ByteText.Encode(text));

    public static Wire.Paths Encode(IReadOnlyList<SyncPath>? paths) =>
        paths is null ? new() { WholeTree = true } : new() { Items = { paths.Select(Encode) } };

    public static Wire.Entry Encode(SyncEntry entry)
    {
        var wire = new Wire.Entry
        {
            Path = Encode(entry.Path),
            Kind = (int)entry.Kind,
            Version = ByteString.CopyFrom(entry.Version.Bytes),
            ContentVersion = ByteString.CopyFrom(entry.Parts.Content.Bytes),
            AccessVersion = ByteString.CopyFrom(entry.Parts.Access.Bytes),
            IsOnOtherFileSystem = entry.IsOnOtherFileSystem,
            EarlierContents = entry.Earlier.IsEmpty ? ByteString.Empty : ByteString.CopyFrom(entry.Earlier.Bytes),
            Sequence = entry.Sequence,
            Size = entry.Size,
            Hash = Encode(entry.Hash),
            Mode = entry.Metadata.Mode,
            Uid = entry.Metadata.Uid,
            Gid = entry.Metadata.Gid,
            ModifiedNanoseconds = entry.Metadata.ModifiedNanoseconds,
            LinkTarget = entry.LinkTarget.IsEmpty ? ByteString.Empty : Encode(entry.LinkTarget),
            LinkGroup = entry.LinkGroup,
            Problem = Encode(entry.Problem),
        };
        foreach (var attribute in entry.Metadata.Attributes)
            wire.Xattrs.Add(Encode(attribute));
        return wire;
    }

    public static IEnumerable<Wire.Entries> EncodeParts(IEnumerable<SyncEntry> entries) =>
        WireLimits.Split(entries.Select(Encode)).Select(part => new Wire.Entries { Items = { part } });

    public static Wire.Operation Encode(SyncOperation operation)
    {
        var wire = new Wire.Operation
        {
            Kind = (int)operation.Kind,
            Entry = Encode(operation.Entry),
            ExpectedSequence = operation.ExpectedSequence,
            IsResolution = operation.IsResolution,
            Origin = operation.Origin is { } origin ? Encode(origin) : null,
            OriginVersion = ByteString.CopyFrom(operation.OriginVersion.Bytes),
        };
        if (operation.ConflictPath is { } conflict)
            wire.ConflictPath = Encode(conflict);
        return wire;
    }

    public static Wire.Results Encode(IReadOnlyList<OperationResult> results) =>
        new() { Items = { results.Select(Encode) } };

    public static Wire.FileRequest Encode(ContentRequest request) =>
        new()
        {
            File = Encode(request.File),
            Signature = Encode(request.Signature),
            Size = request.Size,
        };

    public static Wire.Query Encode(FileQuery query) =>
        new()
        {
            Size = query.Size,
            Hash = Encode(query.Hash),
            LinkGroup = query.LinkGroup,
            Limit = query.Limit,
        };

    public static Wire.State Encode(IndexState state) => new() { Sequence = state.Sequence, Files = state.Files };

    public static Wire.Replica Encode(ReplicaInfo info) =>
        new()
        {
            Id = info.Replica.Value,
            FilterId = info.FilterId,
            Warning = Encode(info.Warning),
        };

    public static Wire.Opening Encode(OpenRequest request) =>
        new()
        {
            SyncId = request.SyncId,
            Epoch = request.Epoch,
            Writable = request.Writable,
            NarrowsLostGroups = request.NarrowsLostGroups,
            CreateRoot = request.CreateRoot,
            RootMetadata = Encode(request.RootMetadata),
            DryRun = request.DryRun,
            Watch = request.Watch,
        };

    public static Wire.Description Encode(EndpointDescription description) =>
        new()
        {
            HostName = description.HostName,
            MachineId = description.MachineId,
            Root = description.Root,
            MountPoint = description.MountPoint,
            Lineage = { description.Lineage },
            Account = description.Account,
            Revision = description.Revision,
            Exists = description.Exists,
            IsFile = description.IsFile,
            Histories = { description.Histories },
            HistoryReplicas = { description.HistoryReplicas.Select(replica => replica.Value) },
            DiskId = description.DiskId,
            RootMetadata = Encode(description.RootMetadata),
            CanRead = description.CanRead,
            CanWrite = description.CanWrite,
            CanSetOwner = description.CanSetOwner,
            FileSystem = description.FileSystem,
            FreeBytes = description.FreeBytes,
            LockProblem = description.LockProblem ?? "",
            StateProblem = description.StateProblem ?? "",
        };

    public static Wire.VersionFilter Encode(VersionQuery query)
    {
        var wire = new Wire.VersionFilter
        {
            Path = Encode(query.Path),
            LastRun = query.LastRun,
            KnowsChanges = true,
        };
        if (query.Since is { } since)
            wire.Since = since.UtcTicks;
        return wire;
    }

    public static Wire.OldVersion Encode(KeptVersion version) =>
        new()
        {
            Id = version.Id,
            Path = Encode(version.Path),
            Kind = (int)version.Kind,
            Size = version.Size,
            Modified = version.Modified.UtcTicks,
            KeptAt = version.KeptAt.UtcTicks,
            WasDeleted = version.WasDeleted,
            Run = version.Run,
            IsUndone = version.IsUndone,
            Change = (int)version.Change,
        };

    public static Wire.Accounts Encode(IReadOnlyList<SyncAccount> accounts) =>
        new() { Items = { accounts.Select(Encode) } };

    private static Wire.Account Encode(SyncAccount account)
    {
        var wire = new Wire.Account { IsGroup = account.IsGroup };
        if (account.Id is { } id)
            wire.Id = id;
        if (account.Name is { } name)
            wire.Name = name;
        return wire;
    }

    private static Wire.Xattr Encode(ExtendedAttribute attribute) =>
        new() { Name = EncodeText(attribute.Name), Value = Encode(attribute.Value.AsMemory()) };

    [return: NotNullIfNotNull(nameof(root))]
    public static Wire.RootMetadata? Encode(EntryMetadata? root) =>
        root is null
            ? null
            : new()
            {
                Mode = root.Mode,
                Uid = root.Uid,
                Gid = root.Gid,
                Xattrs = { root.Attributes.Select(Encode) },
            };

    private static Wire.Result Encode(OperationResult result) =>
        new()
        {
            Outcome = (int)result.Outcome,
            Sequence = result.Sequence,
            Problem = Encode(result.Problem),
        };

    private static Wire.Reference Encode(EntryReference reference) =>
        new() { Path = Encode(reference.Path), Sequence = reference.Sequence };

    [return: NotNullIfNotNull(nameof(problem))]
    public static Wire.Problem? Encode(SyncProblem? problem) =>
        problem is null ? null : new() { Code = problem.Code, Message = WireLimits.Shorten(problem.Message) };

    private static ByteString Encode(BlobId? hash)
    {
        if (hash is not { } known)
            return ByteString.Empty;
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        known.CopyTo(bytes);
        return ByteString.CopyFrom(bytes);
    }
}
