namespace Holdfast.Configuration.Jobs;

/// <summary>The keys that do not belong to one job kind. Every job key takes effect with the next run.</summary>
public static class JobProperties
{
    /// <summary>Gets the keys that say when and how a job of any kind runs, besides <c>schedule</c>.</summary>
    private static IReadOnlyList<PropertyRule> Timing { get; } =
    [
        Text(
            "zone",
            "The time zone of schedule, days, window and blackout, such as Europe/Berlin. The default is UTC. Alias: timezone."
        ),
        Text(
            "missed",
            "How to handle missed runs: run-once (one catch-up run), skip, or 'run-within 2h' (catch up only within that time). The default is run-once."
        ),
        Text("late", "How late a run may start before it counts as missed, from 1s to 30d. The default is 10m."),
        Map(
            "retries",
            "Retry limits for failed runs: transient (0 to 100, default 3), permanent (0 to 100, default 0), back-off (1s to 1h, default 1m; it doubles up to 1h)."
        ),
        Phrases(
            "days",
            "The days on which runs are due: mon-fri, 2026-12-24, 2026-12-24..2027-01-02, 12-24 (every year), 'last friday of month', 'first workday of month', 'day 15 of month', 'calendar NAME'. The default is every day."
        ),
        Phrases("not-on", "Days to exclude from the schedule, in the same syntax as days. Alias: exclude-days."),
        Phrases(
            "window",
            "When the job may run, such as 22:00-06:00, 'mon-fri 22:00-06:00' or whole days. Outside the window, a running job pauses and due runs wait. The default is always."
        ),
        Phrases(
            "blackout",
            "When the job must not run, in the same syntax as window, such as 'last friday of month 18:00-24:00' or 'calendar holidays'. The default is never."
        ),
        Text(
            "jitter",
            "Maximum start delay, from 1s to 24h, to spread out jobs with the same schedule. The default is no delay."
        ),
        Map(
            "caps",
            "Concurrency groups and the maximum number of concurrent runs in each (1 to 100), such as { vault-a: 2 }. The group 'node' covers jobs on the same node that also list it. Alias: concurrency."
        ),
        Text("bandwidth", "Upload limit per second, such as 10MiB. The default is unlimited."),
    ];

    /// <summary>Gets the keys of every kind, except <c>run</c> and the account's.</summary>
    public static IReadOnlyList<PropertyRule> Common { get; } =
    [
        Text(
            "schedule",
            "A five-field cron expression, 'every 6h' (from each run's scheduled time), 'every 6h from end' (from each run's end), 'continuous', 'continuous 30s' (with a pause between runs) or on-demand. The default is on-demand."
        ),
        .. Timing,
        Text(
            "remove-after",
            "Delete an on-demand job this long after its run, from 1s to 366d. Needs the management service; the run history is kept. The default is never."
        ),
        Text("policy", "The policy that created the job. Set automatically; do not edit."),
        Text("thing", "The policy's protected item that the job belongs to. Set automatically."),
        Text("policy-id", "The first name of the job's policy, if that was renamed. Set automatically."),
        Text("policy-digest", "Shows whether the job was edited since its policy wrote it. Set automatically."),
        Text("policy-vault", "The new location of the policy's vault, until the job follows it. Set automatically."),
        Map("adopted", "The earlier snapshots that 'holdfast policy adopt' gave to the item. Set automatically."),
    ];

    /// <summary>Gets the keys of every kind of backup.</summary>
    public static IReadOnlyList<PropertyRule> OfBackups { get; } =
    [
        Text(
            "full-every",
            "Run a full backup when the last one is older than this, such as 7d. The default is no limit."
        ),
        Text(
            "pre-command",
            "A shell command to run before a backup, image or database job, as the job's user. If it fails, the run fails and nothing is backed up."
        ),
        Text(
            "post-command",
            "A shell command to run afterwards, even if the run failed. $HOLDFAST_RESULT is ok or failed."
        ),
        Text(
            "command-timeout",
            "Timeout for each of pre-command and post-command, from 1s to 24h. A command that exceeds it is killed and fails. The default is 10m."
        ),
    ];

    /// <summary>Gets the keys that a policy's <c>schedule</c> passes to its backup jobs.</summary>
    public static IReadOnlyList<PropertyRule> OfSchedule { get; } = [.. Timing, .. OfBackups];

    public static PropertyRule Text(string key, string help) =>
        new(key, PropertyShape.Text, Required: false, help, InPlace: true);

    public static PropertyRule List(string key, string help) =>
        new(key, PropertyShape.List, Required: false, help, InPlace: true);

    public static PropertyRule Phrases(string key, string help) =>
        new(key, PropertyShape.Phrases, Required: false, help, InPlace: true);

    public static PropertyRule Map(string key, string help) =>
        new(key, PropertyShape.Map, Required: false, help, InPlace: true);
}
