using System.Text.Json.Serialization;
using System.Text.Unicode;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Syncs;

/// <summary>A path in JSON.</summary>
/// <param name="Text">The path, with bytes that are not UTF-8 as <c>\xNN</c>.</param>
/// <param name="Bytes">The exact bytes, only if the path is not UTF-8.</param>
internal sealed record SyncPathJson(string Text, byte[]? Bytes)
{
    public static SyncPathJson Of(SyncPath path) =>
        new(ByteText.ToPrintable(path.ToText()), Utf8.IsValid(path.Bytes) ? null : path.Bytes.ToArray());
}

internal sealed record SyncChangeLine(
    string Type,
    string Action,
    string Folder,
    SyncPathJson Path,
    string Kind,
    long Size,
    SyncPathJson? OtherPath
);

internal sealed record SyncProblemLine(string Type, string? Folder, SyncPathJson? Path, string? Code, string Message);

internal sealed record SyncStateLine(string Type, string State, string? Reason);

internal sealed record SyncSummaryLine(
    string Type,
    bool DryRun,
    bool Complete,
    SyncTotals Totals,
    long Failed,
    long BytesTransferred,
    long BytesSaved,
    double Seconds,
    string? Held
);

internal sealed record SyncVersionLine(
    string Type,
    string Id,
    SyncPathJson Path,
    string Kind,
    long Size,
    DateTimeOffset Modified,
    DateTimeOffset KeptAt,
    bool WasDeleted,
    string Reason
);

/// <summary>The lines that <c>sync run</c> and <c>sync undo</c> print with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(SyncChangeLine))]
[JsonSerializable(typeof(SyncProblemLine))]
[JsonSerializable(typeof(SyncStateLine))]
[JsonSerializable(typeof(SyncSummaryLine))]
[JsonSerializable(typeof(SyncVersionLine))]
internal sealed partial class SyncLines : JsonSerializerContext;
