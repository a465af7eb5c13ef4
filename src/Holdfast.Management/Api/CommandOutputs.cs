using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Management.Api;

internal sealed record DatabasePreview(
    string Base,
    DateTimeOffset BaseTime,
    int Logs,
    long Bytes,
    string[]? Notes = null,
    string[]? Warnings = null,
    string? StartCommand = null
);

internal sealed record ChangedSnapshot(string Before, string? After);

internal sealed record ForgottenSnapshots(string[] Forgotten, DateTimeOffset? DeleteAfter);

internal sealed record PreviewLine(
    [property: JsonPropertyName("message_type")] string MessageType,
    string? Action,
    string? Path,
    long? Bytes,
    [property: JsonPropertyName("files_restored")] long? FilesRestored,
    [property: JsonPropertyName("bytes_restored")] long? BytesRestored,
    [property: JsonPropertyName("deleted")] long? Deleted,
    string[]? Unmatched = null,
    bool Incomplete = false,
    [property: JsonPropertyName("relative_sources")] Dictionary<string, string>? RelativeSources = null
);

// What the commands print, as far as it is used here.
internal sealed record ChangedKey(string Id);

internal sealed record MadeVault(string Id, string? Warning = null);

internal sealed record Unlocked(int Removed);

internal sealed record PlannedSnapshot(string Id, DateTimeOffset Time, string Hostname, string[] Paths);

internal sealed record PlannedToStay(PlannedSnapshot Snapshot, string[] Reasons);

internal sealed record PlannedGroup(PlannedToStay[] Keep, PlannedSnapshot[] Remove);

internal sealed record ForgetPlanned(PlannedGroup[] Groups, string[]? Warnings = null);

internal sealed record PrunePlanned(long Freed, long UnusedAfter);

internal sealed record SeedPlanned(bool Complete, string[] Snapshots, string[] Missing);

internal sealed record RepairPlanned(string[] Found, ChangedSnapshot[] Snapshots);
