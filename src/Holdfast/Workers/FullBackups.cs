using Holdfast.Agent.Jobs.Protocol;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Workers;

/// <summary>When a backup reads everything, whatever is known of the one before: by its type, or because the last that did is too old.</summary>
internal static class FullBackups
{
    /// <summary>How old the last full backup may be; null for any age.</summary>
    /// <exception cref="HoldfastException">Code <c>backup.bad-full-every</c>.</exception>
    public static TimeSpan? Every(WorkerAssignment assignment) => assignment.Text("full-every") is not { } text ? null
        : Durations.TryParse(text, out var longest) && longest > TimeSpan.Zero ? longest : throw new HoldfastException(ErrorKind.Invalid, "backup.bad-full-every", $"full-every: {Durations.Complaint(text)}", "For example: 7d.");

    /// <summary>Whether a run is to be full.</summary>
    /// <param name="assignment">The run.</param>
    /// <param name="last">The last full backup; null when there is none.</param>
    /// <param name="tell">Is told why, where the type does not say it.</param>
    public static bool IsDue(WorkerAssignment assignment, Snapshot? last, Action<string> tell)
    {
        if (assignment.Text("type") == "full") return true;
        // By when the run was due, so that every attempt at it says the same: one that went on from an incremental one's checkpoint would not have read everything.
        if (Every(assignment) is not { } longest || (last is not null && assignment.Due - last.Time < longest)) return false;
        tell(last is null ? "running a full backup: none exists yet" : $"running a full backup: the last was at {last.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
        return true;
    }
}
