using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>When a backup reads everything, whatever is known of the one before: by its type, or because the last that did is too old.</summary>
internal static class FullBackups
{
    /// <summary>Whether a run is to be full.</summary>
    /// <param name="due">When the run was due.</param>
    /// <param name="last">The last full backup; null when there is none.</param>
    /// <param name="tell">Is told why, where the type does not say it.</param>
    public static bool IsDue(BackupSettings settings, DateTimeOffset due, Snapshot? last, Action<string> tell)
    {
        if (settings.Type == "full") return true;
        // By when the run was due, so that every attempt at it says the same: one that went on from an incremental one's checkpoint would not have read everything.
        if (settings.FullEvery is not { } longest || (last is not null && due - last.Time < longest)) return false;
        tell(last is null ? "running a full backup: none exists yet" : $"running a full backup: the last was at {last.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
        return true;
    }
}
