using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;

namespace Holdfast.Management.Policies;

/// <summary>Checks what can be told of a policy alone. All mistakes at once.</summary>
public static partial class PolicyValidator
{
    private const int MostThings = 200;
    private static readonly string[] KeepRules = ["last", "hourly", "daily", "weekly", "monthly", "yearly", "within", "within-hourly", "within-daily", "within-weekly", "within-monthly", "within-yearly", "tag"];

    /// <summary>Returns all mistakes; of schedules and of what else jobs have, the compiler tells.</summary>
    public static ImmutableArray<PolicyProblem> Validate(Policy policy)
    {
        var problems = ImmutableArray.CreateBuilder<PolicyProblem>();
        void Wrong(string field, string message) => problems.Add(new(field, message));

        if (!EntityName.IsValid(policy.Name) || policy.Name.Length > Policy.LongestName)
            Wrong("name", $"is '{policy.Name}'; use 1 to {Policy.LongestName} of a-z, 0-9 and '-', starting and ending with a letter or digit.");
        if (policy.Description is { Length: > 400 }) Wrong("description", "is longer than 400 characters.");
        if (policy is { Things.IsEmpty: true, Fleet: null }) Wrong("things", "is empty; list at least one item to protect.");
        if (policy.Things.Length > MostThings) Wrong("things", $"has {policy.Things.Length} items; the limit is {MostThings}. Use patterns or several policies.");
        for (var i = 0; i < Math.Min(policy.Things.Length, MostThings); i++) Check(policy.Things[i], $"things[{i}]", Wrong);

        if (policy.User != "root" && policy.Things.Any(thing => thing is { Kind: ThingKind.Machine })) Wrong("user", "must be root to back up a machine.");
        if (policy is { Vaults.IsEmpty: true } and not { Things.IsEmpty: true, Fleet: not null }) Wrong("vaults", "is empty; list at least one vault.");
        if (policy.Vaults.Length > 1 && policy.Things.Any(thing => thing?.SqlServer is not null))
            Wrong("vaults", "must be one vault for a sql-server item. Use a copy job for the others.");
        CheckTexts(policy.Vaults, "vaults", Wrong);
        CheckTexts(policy.AlertChannels, "alertChannels", Wrong);
        CheckTexts(policy.Schedule?.Preferred ?? [], "schedule.preferred", Wrong);
        CheckTexts(policy.Schedule?.Required ?? [], "schedule.required", Wrong);
        foreach (var twice in policy.Vaults.GroupBy(name => name).Where(group => group.Count() > 1)) Wrong("vaults", $"lists {twice.Key} more than once.");
        if (string.IsNullOrWhiteSpace(policy.Schedule?.When)) Wrong("schedule.when", "is required: a cron expression, every 6h, continuous or on-demand.");

        if (policy.Consistency is { } level && !BackupSettings.ConsistencyLevels.Contains(level)) Wrong("consistency", $"is '{level}'; it must be live, crash or application.");
        CheckRetention(policy.Retention, Wrong);
        CheckVerification(policy.Verification, Wrong);
        PolicyBoot.Validate(policy, Wrong);
        FleetItemValidator.Validate(policy, Wrong);
        CheckSpan(policy.Rpo, "rpoSeconds", TimeSpan.FromSeconds(30), Wrong);
        CheckSpan(policy.Rto, "rtoSeconds", TimeSpan.FromSeconds(1), Wrong);
        return problems.ToImmutable();
    }

    private static void Check(PolicyThing thing, string field, Action<string, string> wrong)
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

        if (thing.Name.Any(char.IsControl)) wrong($"{field}.name", "contains a control character.");
        if (thing.SqlServer is { } sqlServer)
        {
            if (thing is { Kind: not ThingKind.Tree } or { Node: null, With: null })
                wrong($"{field}.{SqlServerSource.Key}", "applies only to a directory that has 'node' or 'with'.");
            var mayOmitFiles = thing.AllowEmpty == true || !thing.Exclude.IsEmpty;
            SqlServerSource.Read(sqlServer, [thing.Name], mayOmitFiles, (key, text) => wrong($"{field}.{key}", text));
        }

        if (thing.Kind == ThingKind.Cluster)
        {
            if (thing is not { Node: null, With: null, Server: null, AllowEmpty: null, Exclude.IsEmpty: true, FileSystems.IsEmpty: true }) wrong(field, "is a cluster item, which has only the cluster's name.");
            return;
        }

        var isPath = thing.Kind is ThingKind.Tree or ThingKind.Volume or ThingKind.Image;
        if (thing.Kind == ThingKind.Tree && Pattern.IsPattern(thing.Name)) wrong($"{field}.name", "cannot be a pattern. Specify the parent directory and use exclude.");
        else if (thing.Kind == ThingKind.Image && Pattern.IsPattern(thing.Name)) wrong($"{field}.name", "cannot be a pattern. Specify one device or image file.");
        else if (isPath && !Pattern.IsPattern(thing.Name) && !IsCleanPath(thing is { Kind: ThingKind.Tree, Name: [.., not '/', '/'] } ? thing.Name[..^1] : thing.Name)) wrong($"{field}.name", $"is '{thing.Name}'; it must be an absolute path without '..', '//' or a trailing slash.");
        if (thing.With is not null && thing.Kind is not (ThingKind.Tree or ThingKind.Image or ThingKind.Database)) wrong($"{field}.with", $"applies only to directories, images and databases; a {ProtectedThing.KindWord(thing.Kind)} is located automatically.");
        if (thing is { With: not null, Node: not null }) wrong($"{field}.with", "cannot be combined with 'node'.");
        if (thing.Kind == ThingKind.SharedVolume && thing.Node is not null) wrong($"{field}.node", "does not apply to a shared volume, which is backed up on its current owner.");
        if (thing.Kind is ThingKind.Node or ThingKind.Machine && thing.Node is not null) wrong($"{field}.node", "does not apply here; the item's name is the node.");
        if (!thing.FileSystems.IsEmpty && thing.Kind is not (ThingKind.Volume or ThingKind.SharedVolume or ThingKind.Node)) wrong($"{field}.fileSystems", "applies only to volumes.");
        if (thing.Kind == ThingKind.Database && !thing.Exclude.IsEmpty) wrong($"{field}.exclude", "does not apply to databases.");
        if (thing is { Kind: ThingKind.Image or ThingKind.Database, AllowEmpty: true }) wrong($"{field}.allowEmpty", "applies only to file backups.");
        if (thing.Kind == ThingKind.Image && !thing.Exclude.IsEmpty) wrong($"{field}.exclude", "does not apply to images.");
        if (thing is { Kind: ThingKind.Image, With: null, Node: null }) wrong($"{field}.node", "is missing; set 'node' to the node that has the image, or 'with' to its role.");
        if (thing.Server is not { } server) return;
        if (thing.Kind != ThingKind.Database) wrong($"{field}.server", "applies only to databases.");
        if (Pattern.IsPattern(thing.Name)) wrong($"{field}.name", "cannot be a pattern when 'server' is set.");
        if (thing is { With: null, Node: null }) wrong($"{field}.node", "is missing; set 'node' to the node that runs the database, or 'with' to its role.");
        foreach (var (key, problem) in DatabaseServerRules.Validate(server, IsCleanPath))
            wrong($"{field}.server.{key}", problem);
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

    private static void CheckVerification(PolicyVerification verification, Action<string, string> wrong)
    {
        if (verification.CheckRead is { } read and not PolicyVerification.ReadNone
            && !Fraction().IsMatch(read) && !ByteSize.TryParse(read, out _))
            wrong("verification.checkRead",
                $"is '{read}'; it must be a fraction such as 10% or 1/7, a size such as 50G, or none.");
        if (verification is { ProofWhen: not null, Scratch: null }) wrong("verification.scratch", "is required: a directory with enough space for test restores.");
        if (verification.Scratch is { } scratch && !IsCleanPath(scratch)) wrong("verification.scratch", "must be an absolute path.");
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
            if (string.IsNullOrWhiteSpace(text) || text.Any(char.IsControl)) wrong($"{field}[{index}]", "is empty or contains a control character.");
        }
    }

    private static bool IsCleanPath(string path) =>
        path == "/" || (path.StartsWith('/') && !path.EndsWith('/') && !path.Contains("//", StringComparison.Ordinal) && !path.Split('/').Contains("..") && !path.Any(char.IsControl));

    [GeneratedRegex("^([0-9]+(\\.[0-9]+)?%|[0-9]+/[0-9]+)\\z", RegexOptions.CultureInvariant)]
    private static partial Regex Fraction();
}
