using System.Text.Json;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;
using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Jobs;

internal sealed record RunOutcome(
    FleetRunState State,
    string Reason,
    string? Snapshot = null,
    long? Bytes = null,
    IReadOnlyList<string>? ChangedFiles = null
);

/// <summary>Interprets restic's exit codes and <c>--json</c> output, which are untrusted.</summary>
internal static class ResticOutput
{
    private const int ShortIdLength = 8;
    private const int MaxChangedFiles = 4;
    private const int MaxPathLength = 200;
    private const string NoData =
        "No data was backed up. Check the source and its mount, or set allow-empty in the policy's item.";

    public static (long? Done, long? Total) ReadProgress(string output) =>
        Last(output, "status") is { } status
            ? (Number(status, "bytes_done") ?? Number(status, "bytes_restored"), Number(status, "total_bytes"))
            : default;

    /// <param name="arrived">The snapshots that arrived during the run and are in the vault.</param>
    public static RunOutcome Judge(OpenRun run, long exitCode, string output, IEnumerable<string> arrived)
    {
        if (run.Job is null && exitCode is 0 or 3)
        {
            return exitCode == 0
                ? new(FleetRunState.Completed, "The machine reported that the restore completed.")
                : new(FleetRunState.Incomplete, Explain("Some files could not be restored.", output));
        }

        var summary = Last(output, "summary");
        var claimed = summary is { } line ? Text(line, "snapshot_id") : null;
        var named = claimed is { Length: >= ShortIdLength }
            ? arrived.Where(id => id.StartsWith(claimed, StringComparison.Ordinal)).ToList()
            : [];
        if (exitCode is not (0 or 3))
        {
            var state = exitCode is 130 or 143 ? FleetRunState.Interrupted : FleetRunState.Failed;

            // A run whose post-command failed has a snapshot, which is copied off site only if it belongs to the run.
            var saved = exitCode == 1 && named is [var only] ? only : null;
            return new(state, Explain(Describe(exitCode), output), saved);
        }

        if (claimed is not { Length: >= ShortIdLength })
            return new(
                FleetRunState.Failed,
                Explain($"The backup exited with {exitCode} but named no snapshot.", output)
            );
        if (named is not [var snapshot])
            return new(FleetRunState.Failed, "The reported snapshot did not arrive in the vault during this run.");

        var bytes = Number(summary!.Value, "total_bytes_processed");
        var amount = run.Kind switch
        {
            "files" => Number(summary.Value, "total_files_processed"),
            "command" => bytes,
            _ => null,
        };
        if (exitCode == 0 && amount == 0 && !run.AllowEmpty)
            return new(FleetRunState.Incomplete, NoData, snapshot, bytes);
        if (exitCode == 0 && ChangedFiles(summary.Value) is [_, ..] changed)
            return new(
                FleetRunState.Completed,
                $"The backup completed, but {ChangedFilesText.Of(changed)}.",
                snapshot,
                bytes,
                changed
            );
        return exitCode == 0
            ? new(FleetRunState.Completed, "The backup completed.", snapshot, bytes)
            : new(FleetRunState.Incomplete, Explain("The backup is incomplete.", output), snapshot, bytes);
    }

    /// <summary>Null unless the summary has them all. restic reports the compressed size since 0.17.</summary>
    public static BackupFigures? ReadFigures(string output, DateTimeOffset time) =>
        Last(output, "summary") is { } summary
        && Number(summary, "total_files_processed") is { } files
        && Number(summary, "total_bytes_processed") is { } bytes
        && Number(summary, "files_unmodified") is { } unmodified
        && Number(summary, "files_changed") is { } changed
        && Number(summary, "data_blobs") is { } blobs
        && Number(summary, "data_added") is { } added
        && Number(summary, "data_added_packed") is { } packed
            ? new(time, files, bytes, unmodified, blobs, added, packed, IsFull: unmodified == 0 && changed == 0)
            : null;

    /// <summary>Judges a completed dump by its size.</summary>
    public static RunOutcome JudgeDump(RunOutcome outcome, long? minimum, long? previous)
    {
        if (DumpSize.FindShortfall(outcome.Bytes ?? 0, minimum) is { } shortfall)
            return outcome with
            {
                State = FleetRunState.Incomplete,
                Reason = $"The dump {shortfall}. Check its command.",
            };
        return outcome.Bytes is { } bytes && DumpSize.FindShrinkage(bytes, previous) is { } shrinkage
            ? outcome with
            {
                Reason = $"The backup completed, but the dump {shrinkage}. Check its content.",
            }
            : outcome;
    }

    private static string Describe(long exitCode) =>
        exitCode switch
        {
            10 => "The machine did not find its vault.",
            11 => "The machine could not lock its vault.",
            12 => "The machine has the wrong vault password.",
            77 => "The machine's local configuration does not allow this job.",
            130 or 143 => "The run was stopped.",
            _ => $"The run failed with exit code {exitCode}.",
        };

    /// <summary>Adds the last error message of the output.</summary>
    private static string Explain(string reason, string output)
    {
        var messages =
            from line in Lines(output)
            let message = Parse(line) is not { } json ? line
            : json.TryGetProperty("error", out var error) ? Text(error, "message") ?? Text(json, "item")
            : Text(json, "message")
            where !string.IsNullOrWhiteSpace(message)
            select message;

        // Viewers and alert channels get the reason, and a dump command may print its password.
        var last = SecretText.Mask(UntrustedText.Line(messages.FirstOrDefault() ?? "", 4 * FleetLimits.ReasonLength));
        return UntrustedText.Line($"{reason} {last}", FleetLimits.ReasonLength);
    }

    private static IEnumerable<string> Lines(string output) =>
        Enumerable.Reverse(output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private static JsonElement? Last(string output, string type) =>
        Lines(output)
            .Where(line => line.Contains(type, StringComparison.Ordinal))
            .Select(Parse)
            .FirstOrDefault(json => json is { } found && Text(found, "message_type") == type);

    private static JsonElement? Parse(string line)
    {
        // restic 0.14 puts a terminal control sequence before its status lines.
        var start = line.IndexOf("{\"", StringComparison.Ordinal);
        try
        {
            return start >= 0 && line[^1] == '}' ? JsonElement.Parse(line.AsSpan(start)) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string? Text(JsonElement json, string name)
    {
        try
        {
            return json.TryGetProperty(name, out var value) ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null; // Another type, or invalid UTF-16.
        }
    }

    private static List<string> ChangedFiles(JsonElement summary)
    {
        try
        {
            return summary.TryGetProperty("changed_files", out var files)
                ? [.. files.EnumerateArray().Take(MaxChangedFiles).Select(Shorten)]
                : [];
        }
        catch (InvalidOperationException)
        {
            return []; // Another type, or invalid UTF-16.
        }

        static string Shorten(JsonElement path) => UntrustedText.Line(path.GetString() ?? "", MaxPathLength);
    }

    private static long? Number(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.Number
        && value.TryGetInt64(out var number)
        && number >= 0
            ? number
            : null;
}
