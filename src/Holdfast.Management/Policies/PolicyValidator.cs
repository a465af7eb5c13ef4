using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Policies;

/// <summary>Checks what can be told of a policy alone. All mistakes at once.</summary>
public static partial class PolicyValidator
{
    private const int MostThings = 200;
    private static readonly string[] KeepRules = ["last", "hourly", "daily", "weekly", "monthly", "yearly", "within", "within-hourly", "within-daily", "within-weekly", "within-monthly", "within-yearly", "tag"];

    /// <summary>Returns all mistakes; of schedules and of what else jobs have, the compiler tells.</summary>
    public static ImmutableArray<PolicyProblem> Validate(Policy policy, ItemKindCatalog? kinds = null)
    {
        kinds ??= ItemKindCatalog.Default;
        var problems = ImmutableArray.CreateBuilder<PolicyProblem>();
        void Wrong(string field, string message) => problems.Add(new(field, message));

        (string Key, string Name)[] names = [("name", policy.Name), ("id", policy.Identity)];
        foreach (var (key, name) in names.DistinctBy(one => one.Name))
        {
            if (ProblemOfName(name) is { } problem) Wrong(key, problem);
        }

        if (policy.Description is { Length: > 400 }) Wrong("description", "is longer than 400 characters.");
        if (policy is { Things.IsEmpty: true, Fleet: null }) Wrong("things", "is empty; list at least one item to protect.");
        if (policy.Things.Length > MostThings) Wrong("things", $"has {policy.Things.Length} items; the limit is {MostThings}. Use patterns or several policies.");
        for (var i = 0; i < Math.Min(policy.Things.Length, MostThings); i++)
            Check(policy.Things[i], kinds, $"things[{i}]", Wrong);

        var used = policy.Things.OfType<PolicyThing>().Select(kinds.Of).Distinct().ToList();
        problems.AddRange(used.SelectMany(kind => kind.Validate(policy)));
        if (policy is { Vaults.IsEmpty: true } and not { Things.IsEmpty: true, Fleet: not null }) Wrong("vaults", "is empty; list at least one vault.");
        CheckTexts(policy.Vaults, "vaults", Wrong);
        CheckTexts(policy.AlertChannels, "alertChannels", Wrong);
        CheckTexts(policy.Schedule?.Preferred ?? [], "schedule.preferred", Wrong);
        CheckTexts(policy.Schedule?.Required ?? [], "schedule.required", Wrong);
        foreach (var twice in policy.Vaults.GroupBy(name => name).Where(group => group.Count() > 1)) Wrong("vaults", $"lists {twice.Key} more than once.");
        if (string.IsNullOrWhiteSpace(policy.Schedule?.When)) Wrong("schedule.when", "is required: a cron expression, every 6h, continuous or on-demand.");

        if (policy.Consistency is { } level && !BackupSettings.ConsistencyLevels.Contains(level)) Wrong("consistency", $"is '{level}'; it must be live, crash or application.");
        CheckRetention(policy.Retention, Wrong);
        CheckCopies(policy, Wrong);
        CheckVerification(policy.Verification, Wrong);
        PolicyBoot.Validate(policy, used, Wrong);
        FleetItemValidator.Validate(policy, kinds, Wrong);
        CheckSpan(policy.Rpo, "rpoSeconds", TimeSpan.FromSeconds(30), Wrong);
        CheckSpan(policy.Rto, "rtoSeconds", TimeSpan.FromSeconds(1), Wrong);
        return problems.ToImmutable();
    }

    /// <summary>Why a text cannot name a policy; null if it can.</summary>
    public static string? ProblemOfName(string name) =>
        EntityName.IsValid(name) && name.Length <= Policy.LongestName
            ? null
            : $"is '{name}'; use 1 to {Policy.LongestName} of a-z, 0-9 and '-', "
                + "starting and ending with a letter or digit.";

    private static void Check(PolicyThing thing, ItemKindCatalog kinds, string field, Action<string, string> wrong)
    {
        if (thing is null)
        {
            wrong(field, "is empty.");
            return;
        }

        CheckTexts(thing.Exclude, $"{field}.exclude", wrong);
        CheckTexts(thing.FileSystems, $"{field}.fileSystems", wrong);
        if (string.IsNullOrWhiteSpace(thing.Name))
        {
            wrong($"{field}.name", "is missing.");
            return;
        }

        ItemValidator.Validate(thing, kinds.Of(thing), (key, text) => wrong($"{field}.{key}".TrimEnd('.'), text));
    }

    private static void CheckRetention(PolicyRetention retention, Action<string, string> wrong)
    {
        foreach (var (rule, text) in retention.Keep)
        {
            var field = $"retention.keep.{rule}";
            if (!KeepRules.Contains(rule)) wrong(field, NearestName.Sentence("keep rule", rule, KeepRules));
            else if (rule.StartsWith("within", StringComparison.Ordinal) ? string.IsNullOrWhiteSpace(text) || !KeepSpan.TryParse(text, out _) : rule != "tag" && text != "unlimited" && !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                wrong(field, $"is '{text}'; it must be {(rule.StartsWith("within", StringComparison.Ordinal) ? "a duration such as 2y5m7d3h" : "a number, or unlimited")}.");
        }

        // A rule set that keeps nothing would be taken for "keep nothing".
        if (!retention.Keep.IsEmpty && retention.Keep.All(rule => rule.Value is "0" or "" || (rule.Value is not null && KeepSpan.TryParse(rule.Value, out var span) && span.IsZero))) wrong("retention.keep", "would keep no snapshots; omit it to keep all.");
        if (retention.Keep.IsEmpty && retention.When is not null) wrong("retention.when", "requires a keep rule; without one, all snapshots are kept.");
        if (retention.Delay is { } delay && !Durations.TryParse(delay, out _)) wrong("retention.delay", Durations.Complaint(delay));
    }

    private static void CheckCopies(Policy policy, Action<string, string> wrong)
    {
        foreach (var (index, copy) in (policy.Copies ?? []).Index())
        {
            void Wrong(string key, string message) => wrong($"copies[{index}].{key}", message);
            if (string.IsNullOrWhiteSpace(copy?.Vault))
            {
                Wrong("vault", "is required.");
                continue;
            }

            if (policy.AllVaults.Count(vault => vault == copy.Vault) > 1)
                Wrong("vault", $"is {copy.Vault}, which the policy already uses. List each vault once.");
            if (copy.Retention is { } retention)
                CheckRetention(retention, Wrong);
            CheckTexts(copy.Window, "window", Wrong);
            CheckSpan(copy.Rpo, "rpo", TimeSpan.FromMinutes(3), Wrong);
        }
    }

    private static void CheckVerification(PolicyVerification verification, Action<string, string> wrong)
    {
        if (verification.CheckRead is { } read and not PolicyVerification.ReadNone
            && !Fraction().IsMatch(read) && !ByteSize.TryParse(read, out _))
            wrong("verification.checkRead",
                $"is '{read}'; it must be a fraction such as 10% or 1/7, a size such as 50G, or none.");
        if (verification is { ProofWhen: not null, Scratch: null }) wrong("verification.scratch", "is required: a directory with enough space for test restores.");
        if (verification.Scratch is { } scratch && !ItemPlaces.IsCleanPath(scratch))
            wrong("verification.scratch", "must be an absolute path.");
        if (verification.Sample is { } sample && !ByteSize.TryParse(sample, out _)) wrong("verification.sample", $"is '{sample}'; it must be a size such as 500M.");
        if (verification is { MaxAge: not null, ProofWhen: null }) wrong("verification.proofWhen", "is required when a maximum verification age is set.");
        CheckSpan(verification.MaxAge, "verification.maxAgeSeconds", TimeSpan.FromHours(1), wrong);
    }

    private static void CheckSpan(TimeSpan? span, string field, TimeSpan least, Action<string, string> wrong)
    {
        if (span is { } given && (given < least || given > TimeSpan.FromDays(366))) wrong(field, $"is {Durations.Format(given)}; it must be from {Durations.Format(least)} to 366d.");
    }

    private static void CheckTexts(ImmutableArray<string> texts, string field, Action<string, string> wrong)
    {
        foreach (var (index, text) in texts.Index())
        {
            if (!ItemPlaces.IsLine(text)) wrong($"{field}[{index}]", "is empty or contains a control character.");
        }
    }

    [GeneratedRegex("^([0-9]+(\\.[0-9]+)?%|[0-9]+/[0-9]+)\\z", RegexOptions.CultureInvariant)]
    private static partial Regex Fraction();
}
