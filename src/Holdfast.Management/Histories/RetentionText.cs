using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;

namespace Holdfast.Management.Histories;

/// <summary>The sentences of a preview about snapshots. Pure.</summary>
public static class RetentionText
{
    /// <summary>Says what a change or a prune job expires, and what the oldest restore point that stays is.</summary>
    public static string Expiry(RetentionReport report)
    {
        var joint = report.RestorePoints == 0 ? ", but" : " and";
        var logs = report.LogSnapshots == 0 ? "" : $"{joint} {Plural.Of(report.LogSnapshots, "log snapshot")}";
        var due = report.AlreadyDue == 0 ? "" : $" That is in addition to {report.AlreadyDue} that are due already.";
        var oldest = report.OldestKept is { } time ? $" The oldest one that stays is from {Words.Time(time)}." : "";
        var points = report.RestorePoints == 0 ? "no restore point" : Plural.Of(report.RestorePoints, "restore point");
        return $"The next prune of vault {report.Vault} will remove {points}{logs}.{due}{oldest}"
            + (
                report is { UndoSeconds: { } seconds } && report.RestorePoints + report.LogSnapshots > 0
                    ? $" {Undo(TimeSpan.FromSeconds(seconds))}"
                    : ""
            );
    }

    public static string Undo(TimeSpan period) =>
        period > TimeSpan.Zero ? $"The undo period is {Durations.Format(period)}." : "There is no undo period.";

    public static string Describe(UnmanagedHistory history) =>
        $"{Plural.Of(history.Snapshots, "snapshot")} of {ControlCharacters.EscapeLine(SubjectOf(history))} in vault "
        + $"{history.Vault} ({Words.Time(history.Oldest)} to {Words.Time(history.Newest)}, "
        + $"{SizeText.Format(history.Bytes)})";

    /// <summary>Names what a history is of.</summary>
    public static string SubjectOf(UnmanagedHistory history) =>
        history.Kind switch
        {
            UnmanagedHistory.Database => $"database {history.Host}",
            UnmanagedHistory.Log => $"the log of database {history.Host}",
            _ when history.Item is { } item => DisplayNames.OfItem(item),
            _ => $"{string.Join(", ", history.Paths)} on {history.Host}",
        };

    internal static string Abandoned(IReadOnlyList<UnmanagedHistory> histories) =>
        $"{Plural.Of(histories.Sum(history => history.Snapshots), "snapshot")} in vault {histories[0].Vault} will be "
        + "under no retention rule, and will never expire. List them with 'holdfast policy unmanaged'.";

    internal static string Adoptable(IReadOnlyList<UnmanagedHistory> histories, string policy) =>
        $"Vault {histories[0].Vault} has {Plural.Of(histories.Sum(one => one.Snapshots), "earlier snapshot")} of these "
        + $"items, which the policy will not expire. To continue their history, run 'holdfast policy adopt {policy}'.";

    internal static string Uncounted(string vault, string cause) =>
        $"Restore points in vault {vault} may expire because of this change, but they could not be counted: {cause}";
}
