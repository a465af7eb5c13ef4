using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies.Kinds;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Policies;

/// <summary>Policies as YAML, <c>kind: Policy</c>: what <c>holdfast apply</c> takes beside jobs and roles. Strict; all mistakes at once, each with its line.</summary>
public static class PolicyText
{
    /// <summary>Whether a document is a policy.</summary>
    public static bool IsPolicy(YamlNode root) => root is YamlMappingNode map && map.Children.TryGetValue(new YamlScalarNode("kind"), out var kind) && kind is YamlScalarNode { Value: "Policy" };

    /// <summary>A mistake or note in the words of a file, where the API's policy has others.</summary>
    public static string AsWritten(PolicyProblem problem) => $"{problem with { Field = KeyOf(problem.Field).Replace("things", "items", StringComparison.Ordinal) }}";

    private static string AsTyped(string key, YamlNode root)
    {
        if (key.StartsWith("things", StringComparison.Ordinal) && Child(root, "items") is not null)
            return "items" + key["things".Length..];
        return key == "verification.proof" && Child(Child(root, "verification"), "verify") is not null
            ? "verification.verify"
            : key;

        static YamlNode? Child(YamlNode? node, string name) =>
            node is YamlMappingNode map && map.Children.TryGetValue(new YamlScalarNode(name), out var child) ? child : null;
    }

    private static string KeyOf(string field) => field switch
    {
        "rpoSeconds" => "rpo", "rtoSeconds" => "rto", "alertChannels" => "alert-channels",
        "verification.checkWhen" => "verification.check", "verification.checkRead" => "verification.read", "verification.proofWhen" => "verification.proof", "verification.maxAgeSeconds" => "verification.max-age",
        _ when field.StartsWith("alertChannels[", StringComparison.Ordinal) => $"alert-channels{field["alertChannels".Length..]}",
        _ when ScheduleWords.All.FirstOrDefault(
            rule => field == $"schedule.{ScheduleWords.InJson(rule.Name)}") is { } own => $"schedule.{own.Name}",
        _ => PolicyBoot.YamlKeyOf(field) ?? field,
    };

    /// <summary>Reads every policy of a text; documents that are something else are refused.</summary>
    public static (ImmutableArray<Policy> Policies, ImmutableArray<DeclarationProblem> Problems) Read(
        string yaml, string fileName, ItemKindCatalog? kinds = null) =>
        Read(yaml, fileName, kinds ?? ItemKindCatalog.Default, (_, _) => []);

    /// <summary>Reads policies, and adds those checks of <c>apply</c> that need no cluster.</summary>
    public static (ImmutableArray<Policy> Policies, ImmutableArray<DeclarationProblem> Problems, ImmutableArray<DeclarationProblem> Warnings) Check(string yaml, string fileName, IDeclarationSchema schema)
    {
        List<DeclarationProblem> warnings = [];
        var (policies, problems) = Read(yaml, fileName, ItemKindCatalog.Default, (policy, locate) =>
        {
            var compiled = PolicyCompiler.CompileSample(policy, schema);
            warnings.AddRange(compiled.Warnings.Select(locate));
            return compiled.Problems;
        });
        return (policies, problems.AddRange(FindMasks(yaml, fileName)), [.. warnings]);
    }

    /// <summary>Finds the masks that an export has instead of passwords. They must not be saved.</summary>
    public static IEnumerable<DeclarationProblem> FindMasks(string yaml, string fileName)
    {
        if (!yaml.Contains(SecretText.Masked, StringComparison.Ordinal)) return [];
        var reading = new YamlReading(fileName);
        return from document in reading.Load(yaml)
            from scalar in document.AllNodes.OfType<YamlScalarNode>()
            where scalar.ToString().Contains(SecretText.Masked, StringComparison.Ordinal)
            select reading.Locate("", $"a value {SecretText.MaskedValueProblem}", scalar);
    }

    private static (ImmutableArray<Policy> Policies, ImmutableArray<DeclarationProblem> Problems) Read(
        string yaml, string fileName, ItemKindCatalog kinds,
        Func<Policy, Func<PolicyProblem, DeclarationProblem>, ImmutableArray<PolicyProblem>> checkValid)
    {
        var reading = new YamlReading(fileName);
        var policies = ImmutableArray.CreateBuilder<Policy>();
        foreach (var root in reading.Load(yaml).Select(document => document.RootNode).Where(root => !YamlReading.IsEmpty(root)))
        {
            if (!IsPolicy(root))
            {
                reading.Report("kind", "must be Policy.", root);
                continue;
            }

            var before = reading.Problems.Count;
            if (ReadOne(root, kinds, reading) is not { } policy || reading.Problems.Count > before) continue;
            DeclarationProblem Locate(PolicyProblem problem) => reading.Locate($"policies.{policy.Name}.{AsTyped(KeyOf(problem.Field), root)}", problem.Message, root);
            var problems = PolicyValidator.Validate(policy, kinds) is { IsEmpty: false } invalid ? invalid
                : checkValid(policy, Locate);
            foreach (var problem in problems.Select(Locate)) reading.Report(problem.Path, problem.Message, root);
            if (policies.Any(other => other.Name == policy.Name))
                reading.Report($"policies.{policy.Name}", "is defined more than once.", root);
            policies.Add(policy);
        }

        return (policies.ToImmutable(), [.. reading.Problems]);
    }

    /// <summary>
    /// Writes a policy as <see cref="Read(string, string, ItemKindCatalog?)"/> reads it; defaults are left out.
    /// </summary>
    /// <param name="documentedKeys">Writes items, directory and verify instead of the first release's things, tree and proof.</param>
    public static string Write(Policy policy, bool documentedKeys = false, ItemKindCatalog? kinds = null)
    {
        kinds ??= ItemKindCatalog.Default;
        var root = new YamlBuilder().Add("kind", "Policy").Add("name", policy.Name).Add("id", policy.Id)
            .Add("description", policy.Description).Add("suspended", policy.Suspended ? "true" : null)
            .Add("user", policy.User);
        root.Add(documentedKeys ? "items" : "things",
            policy.Things.Select(thing => WriteThing(thing, kinds.Of(thing), documentedKeys)));
        root.Add(FleetItemText.Key, (policy.Fleet ?? []).Select(FleetItemText.Write));
        root.Add("vaults", policy.Vaults).Add("copies", (policy.Copies ?? []).Select(PolicyCopyText.Write));
        var schedule = new YamlBuilder().Add("when", policy.Schedule.When);
        foreach (var (key, value) in policy.Schedule.Rules) schedule.Add(key, value);
        root.Add("schedule", schedule.Add("preferred", policy.Schedule.Preferred).Add("required", policy.Schedule.Required));
        root.Add("consistency", policy.Consistency);
        root.Add("retention", WriteRetention(policy.Retention));
        var verification = policy.Verification;
        var checks = new YamlBuilder().Add("check", verification.CheckWhen).Add("read", verification.CheckRead).Add(documentedKeys ? "verify" : "proof", verification.ProofWhen).Add("scratch", verification.Scratch)
            .Add("sample", verification.Sample).Add("max-age", Span(verification.MaxAge));
        foreach (var (key, text) in PolicyBoot.Keys(verification)) checks.Add(key, text);
        root.Add("verification", checks);
        root.Add("rpo", Span(policy.Rpo)).Add("rto", Span(policy.Rto)).Add("alert-channels", policy.AlertChannels).Add("revision", policy.Revision);
        return root.ToString();
    }

    internal static YamlBuilder WriteRetention(PolicyRetention retention) =>
        new YamlBuilder().Add("keep", retention.Keep).Add("when", retention.When).Add("delay", retention.Delay);

    private static YamlBuilder WriteThing(PolicyThing thing, ItemKind kind, bool documentedKeys)
    {
        var node = new YamlBuilder().Add(documentedKeys ? kind.DocumentedWord : kind.Word, thing.Name)
            .Add("node", thing.Node).Add("with", thing.With).Add("exclude", thing.Exclude).Add(thing.Exclusions)
            .Add("file-systems", thing.FileSystems)
            .Add("allow-empty", thing.AllowEmpty == true ? "on" : null);
        if (thing.SqlServer is { } sqlServer) node.Add(SqlServerSource.Key, sqlServer);
        if (thing.Server is { } server)
            node.Add("server", new YamlBuilder().Add("engine", server.Engine).Add("data", server.Data).Add("spool", server.Spool).Add("user", server.User).Add("socket", server.Socket)
                .Add("binary-log", server.BinaryLog == true ? "on" : null).Add("option-file", server.OptionFile)
                .Add("password-secret", server.PasswordSecret).Add("clone-directory", server.CloneDirectory)
                .Add("accept-statements", server.AcceptStatements == true ? "on" : null)
                .Add("programs", server.Programs));
        return node;
    }

    private static Policy? ReadOne(YamlNode root, ItemKindCatalog kinds, YamlReading reading)
    {
        if (YamlFields.Of(root, "", reading) is not { } fields) return null;
        fields.Take("kind");
        var name = fields.TakeText("name");
        if (name is null && !reading.IsReported("name")) reading.Report("name", "is required.", root);
        var policy = new Policy
        {
            Name = name ?? "", Id = fields.TakeText("id"),
            Description = fields.TakeText("description"), User = fields.TakeText("user"),
            Suspended = fields.TakeBoolean("suspended", false), Consistency = fields.TakeText("consistency"),
            Things = ReadThings(fields, kinds, reading), Fleet = FleetItemText.Read(fields, reading),
            Copies = PolicyCopyText.Read(fields, reading),
            Vaults = Texts(fields, "vaults"), Schedule = ReadSchedule(fields, root, reading),
            Retention = Within(fields, "retention", reading) is { } retention ? ReadRetention(retention, reading) : new(),
            Verification = Within(fields, "verification", reading) is { } verification ? ReadVerification(verification) : new(),
            Rpo = TakeSpan(fields, "rpo"), Rto = TakeSpan(fields, "rto"), AlertChannels = Texts(fields, "alert-channels"), Revision = fields.TakeText("revision"),
        };
        fields.RefuseRest("policy");
        return policy;
    }

    private static PolicySchedule ReadSchedule(YamlFields fields, YamlNode root, YamlReading reading)
    {
        switch (fields.Take("schedule"))
        {
            case YamlMappingNode map when YamlFields.Of(map, "schedule", reading) is { } inner:
                var schedule = new PolicySchedule { When = inner.TakeText("when") ?? "", Preferred = Texts(inner, "preferred"), Required = Texts(inner, "required"), Rules = ReadRules(inner, reading) };
                inner.RefuseRest("schedule");
                return schedule;
            case { } text:
                return new() { When = reading.Text(text, "schedule") ?? "" };
            default:
                reading.Report("schedule", "is required, for example: every 6h.", root);
                return new() { When = "" };
        }
    }

    private static ImmutableSortedDictionary<string, PropertyValue> ReadRules(YamlFields schedule, YamlReading reading)
    {
        var rules = ImmutableSortedDictionary.CreateBuilder<string, PropertyValue>(StringComparer.Ordinal);
        foreach (var rule in ScheduleWords.All)
        {
            if (schedule.Take(rule.Name) is { } node && ResourceProperties.Read(node, schedule.PathOf(rule.Name), reading) is { } value) rules[rule.Name] = value;
        }

        return rules.ToImmutable();
    }

    internal static PolicyRetention ReadRetention(YamlFields fields, YamlReading reading)
    {
        var retention = new PolicyRetention { Keep = Texts(Within(fields, "keep", reading), reading), When = fields.TakeText("when"), Delay = fields.TakeText("delay") };
        fields.RefuseRest("retention");
        return retention;
    }

    private static PolicyVerification ReadVerification(YamlFields fields)
    {
        var verification = new PolicyVerification
        {
            CheckWhen = fields.TakeText("check"), CheckRead = fields.TakeText("read"), ProofWhen = fields.TakeText(fields.KeyOrAlias("proof", "verify")), Scratch = fields.TakeText("scratch"), Sample = fields.TakeText("sample"), MaxAge = TakeSpan(fields, "max-age"),
            Boot = fields.TakeBoolean("boot", false), BootExpect = fields.TakeText("boot-expect"), BootTimeout = fields.TakeText("boot-timeout"),
            BootMemory = fields.TakeText("boot-memory"), BootFirmware = fields.TakeText("boot-firmware"), BootDiskBus = fields.TakeText("boot-disk-bus"),
        };
        fields.RefuseRest("verification");
        return verification;
    }

    private static ImmutableArray<PolicyThing> ReadThings(YamlFields fields, ItemKindCatalog kinds, YamlReading reading)
    {
        var key = fields.KeyOrAlias("things", "items");
        if (fields.Take(key) is not { } node) return [];
        if (node is not YamlSequenceNode list)
        {
            reading.Report(key, "must be a list: - directory: /srv/data", node);
            return [];
        }

        return [.. list.Children.Select((item, index) => YamlFields.Of(item, $"{key}[{index}]", reading) is { } thing
            ? ReadThing(thing, item, kinds, reading) : null).OfType<PolicyThing>()];
    }

    private static PolicyThing? ReadThing(YamlFields fields, YamlNode item, ItemKindCatalog kinds, YamlReading reading)
    {
        ThingKind? kind = null;
        string? name = null;
        string? kindKey = null;
        // The key 'node' also says where an item of another kind is.
        var named = kinds.Plain.Where(one => one.Type != ThingKind.Node).ToList();
        foreach (var candidate in named)
        {
            var key = candidate.DocumentedWord == candidate.Word
                ? candidate.Word
                : fields.KeyOrAlias(candidate.Word, candidate.DocumentedWord);
            if (fields.TakeText(key) is not { } text) continue;
            if (kind is not null) reading.Report(fields.Path, $"has both {kindKey} and {key}; an item has exactly one type.", item);
            (kind, kindKey, name) = (candidate.Type, key, text);
        }

        var node = fields.TakeText("node");
        if (kind is null && node is not null) (kind, name, node) = (ThingKind.Node, node, null); // A machine alone is all of it.
        var thing = new PolicyThing
        {
            Kind = kind ?? default, Name = name ?? "", Node = node, With = fields.TakeText("with"), Exclude = Texts(fields, "exclude"), FileSystems = Texts(fields, "file-systems"),
            Exclusions = BackupExclusions.Read(
                key => Texts(fields, key), fields.TakeBoolean(BackupExclusions.CachesKey, false),
                fields.TakeText(BackupExclusions.LargerThanKey)),
            AllowEmpty = fields.TakeBoolean("allow-empty", false),
            SqlServer = ReadSqlServer(fields, reading),
            Server = Within(fields, "server", reading) is { } server ? ReadServer(server) : null,
        };
        fields.RefuseRest("protected item");
        if (kind is null && !reading.IsReported(fields.Path)) {
            var keys = string.Join(", ", named.Select(one => one.DocumentedWord));
            reading.Report(fields.Path, $"needs one of these keys: {keys} or node.", item);
        }
        return kind is null ? null : thing;
    }

    internal static IReadOnlyDictionary<string, string>? ReadSqlServer(YamlFields item, YamlReading reading) =>
        Within(item, SqlServerSource.Key, reading) is { } settings ? Texts(settings, reading) : null;

    private static DatabaseServer ReadServer(YamlFields fields)
    {
        var server = new DatabaseServer
        {
            Engine = fields.TakeText("engine") ?? Contracts.Databases.EngineCapabilities.Default.Name,
            Data = fields.TakeText("data") ?? "",
            Spool = fields.TakeText("spool"),
            User = fields.TakeText("user"),
            Socket = fields.TakeText("socket"),
            BinaryLog = fields.TakeBoolean("binary-log", false),
            AcceptStatements = fields.TakeBoolean("accept-statements", false),
            OptionFile = fields.TakeText("option-file"),
            PasswordSecret = fields.TakeText("password-secret"),
            CloneDirectory = fields.TakeText("clone-directory"),
            Programs = fields.TakeText("programs"),
        };
        fields.RefuseRest("server");
        return server;
    }

    private static YamlFields? Within(YamlFields fields, string key, YamlReading reading) => fields.Take(key) is { } node ? YamlFields.Of(node, fields.PathOf(key), reading) : null;

    private static ImmutableArray<string> Texts(YamlFields fields, string key) => [.. fields.TakeList(key).Select(item => item.Text)];

    private static ImmutableSortedDictionary<string, string> Texts(YamlFields? fields, YamlReading reading) =>
        (fields?.TakeRest() ?? []).ToImmutableSortedDictionary(entry => entry.Key, entry => reading.Text(entry.Value, fields!.PathOf(entry.Key)) ?? "", StringComparer.Ordinal);

    internal static TimeSpan? TakeSpan(YamlFields fields, string key) =>
        fields.TakeParsed<TimeSpan?>(key, null, text => Durations.TryParse(text, out var span) ? (span, null) : (null, Durations.Complaint(text)));

    internal static string? Span(TimeSpan? span) => span is { } given ? Durations.Format(given) : null;
}
