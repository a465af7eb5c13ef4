using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Keys;

/// <summary><c>--recovery-key-file</c>. Requests, jobs and journals hold only the path, and plans only fingerprints.</summary>
internal static class RecoveryKeyOption
{
    public const string Name = "recovery-key-file";
    public const string Variable = "HOLDFAST_RECOVERY_KEY_FILE";

    private const string Parameter = "recovery-keys";

    public static ScenarioOption Definition { get; } =
        new(
            Name,
            "Recovery key file",
            "The file with the private recovery keys, on the machine that runs the recovery. Needed for sealed snapshots.",
            "FILE"
        );

    /// <summary>Reads the file that the options name, unless the command has read it already.</summary>
    public static void Load(DisasterRecoveryContext context, IReadOnlyDictionary<string, string> options)
    {
        if (!context.RecoveryKeys.IsEmpty || !options.TryGetValue(Name, out var path))
            return;
        context.RecoveryKeys = IsLasting(path)
            ? RecoveryKeyRing.Read(path)
            : throw ScenarioErrors.InvalidOption(Name, "must be the absolute path of a file.");
    }

    /// <summary>Whether another process finds the same file there, unlike at <c>/dev/stdin</c>.</summary>
    public static bool IsLasting(string path) =>
        Path.IsPathRooted(path)
        && Path.GetFullPath(path).Split('/') is ["", "dev", "shm", ..] or ["", not ("dev" or "proc"), ..];

    /// <summary>Records in a new plan which keys it needs.</summary>
    public static RecoveryPlan AddTo(RecoveryPlan plan, RecoveryKeyRing keys)
    {
        if (keys.Used.Count == 0)
            return keys.IsEmpty || plan.Blockers.Count > 0
                ? plan
                : plan with
                {
                    Warnings = [.. plan.Warnings, "The recovery key is not used: this plan reads nothing sealed."],
                };
        return plan with
        {
            Warnings =
            [
                .. plan.Warnings,
                $"This plan needs the recovery key {string.Join(" and ", keys.Used)}, also to resume. Remove the key from this machine afterwards.",
            ],
            Parameters = new Dictionary<string, string>(plan.Parameters) { [Parameter] = string.Join(',', keys.Used) },
        };
    }

    /// <summary>Refuses to resume without the plan's keys, which a later step would miss.</summary>
    public static void RequireFor(RecoveryPlan plan, RecoveryKeyRing keys)
    {
        foreach (var fingerprint in plan.Parameters.GetValueOrDefault(Parameter)?.Split(',') ?? [])
            keys.Require(fingerprint, "The unfinished recovery");
    }
}
