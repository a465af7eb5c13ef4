using System.Text.Json.Serialization;
using Holdfast.Cluster.Json;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;
using Holdfast.Linux.Notify;

namespace Holdfast.Contracts.Helpers.Syncs;

/// <summary>One message in either direction. It has one part; a message without a known part is ignored.</summary>
public sealed record SyncMessage
{
    public SessionConfig? SessionConfig { get; init; }

    public EndpointConfig? EndpointConfig { get; init; }

    public SyncRequest? Request { get; init; }

    public SessionReport? SessionReport { get; init; }

    public EndpointReport? EndpointReport { get; init; }

    public SyncReply? Reply { get; init; }

    public WriterQuery? WriterQuery { get; init; }
}

/// <summary>A worker's question who writes to a file. The agent sends it back with the answer.</summary>
public sealed record WriterQuery(ulong Device, ulong Inode, FileWriter? Writer = null);

public enum SyncOperation
{
    /// <summary>To a trial's session: checks every endpoint, and waits briefly for those with a fingerprint.</summary>
    Test,

    /// <summary>To a trial's session: plans a dry run.</summary>
    Preview,

    /// <summary>To each available endpoint of a monitor: starts a full scan.</summary>
    Rescan,

    /// <summary>To a session.</summary>
    ListLocks,

    /// <summary>To a session.</summary>
    Unlock,

    /// <summary>To an endpoint.</summary>
    ListVersions,

    /// <summary>To an endpoint.</summary>
    Undo,
}

/// <param name="Limit">The most items that a list in the reply may have.</param>
public sealed record SyncRequest(
    SyncOperation Operation,
    string? Path = null,
    DateTimeOffset? Since = null,
    int Limit = 100,
    bool DryRun = false,
    long Id = 0
);

/// <summary>The result of a request: a problem, or the part that belongs to its operation.</summary>
public sealed record SyncReply
{
    public long Id { get; init; }

    public ApiProblem? Problem { get; init; }

    public SyncTestResult? Test { get; init; }

    public SyncPreview? Preview { get; init; }

    public SyncLockList? Locks { get; init; }

    public SyncVersionList? Versions { get; init; }

    public SyncUndoResult? Undo { get; init; }
}

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(NodeNameConverter), typeof(RoleNameConverter)]
)]
[JsonSerializable(typeof(SyncMessage))]
[JsonSerializable(typeof(SyncRequest))]
[JsonSerializable(typeof(SyncReply))]
public sealed partial class SyncProtocolJson : JsonSerializerContext;
