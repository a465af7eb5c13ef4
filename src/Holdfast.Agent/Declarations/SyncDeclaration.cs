using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Agent.Declarations;

/// <summary>Reads a <c>kind: Sync</c> document into the job role that runs its session.</summary>
internal static class SyncDeclaration
{
    private const string Monitor = "monitor";
    private const int MaxPatterns = 200;
    private const int MaxPatternLength = 256;

    private static readonly TimeSpan MaxKeepVersions = TimeSpan.FromDays(3650);

    /// <summary>The job keys that a sync may have, with their aliases.</summary>
    private static readonly (string Key, string? Alias, bool SuitsMonitor)[] JobKeys =
    [
        ("schedule", null, true),
        ("bandwidth", null, true),
        ("zone", "timezone", true),
        ("window", null, true),
        ("blackout", null, true),
        ("days", null, false),
        ("not-on", "exclude-days", false),
        ("missed", null, false),
        ("late", null, false),
        ("jitter", null, false),
        ("retries", null, false),
        ("caps", "concurrency", false),
    ];

    public static bool IsSync(YamlNode root) =>
        root is YamlMappingNode map
        && map.Children.TryGetValue(new YamlScalarNode("kind"), out var kind)
        && kind is YamlScalarNode { Value: SyncWriter.Kind };

    /// <summary>Reports every mistake, and returns null if the document has no valid name.</summary>
    public static RoleSpec? Read(YamlNode root, YamlReading reading)
    {
        var name = YamlFields.Of(root, "", reading)!.TakeText("name");
        if (name is null || !EntityName.IsValid(name))
        {
            var problem = name is null
                ? "is missing; a sync needs a name."
                : DeclarationErrors.InvalidName("sync", name);
            reading.Report("name", problem, name is null ? root : root["name"]);
            return null;
        }

        var fields = YamlFields.Of(root, $"syncs.{name}", reading)!;
        fields.Take("kind");
        fields.Take("name");
        reading.Give(fields.Path, root);
        reading.Give($"roles.{name}", root);
        if (reading.IsGiven(fields.PathOf("desired")))
            reading.Give($"roles.{name}.desired", root);

        var (properties, isMonitor) = ReadJobKeys(fields, reading);
        var role = JobDeclaration.Place(fields, new RoleSpec { Name = new RoleName(name) }, reading);
        role = role with
        {
            Failback = fields.TakeParsed("failback", JobRoles.DefaultFailback(role), PolicyText.ReadFailback),
            Desired = fields.TakeParsed("desired", DesiredState.Online, DeclarationReader.ReadDesired),
            Sync = ReadSpec(fields, isMonitor, reading),
            Resources =
            [
                new()
                {
                    Name = JobDeclaration.Resource,
                    Type = JobResourceType.TypeName,
                    Properties = properties,
                    StopTimeout = TimeSpan.FromSeconds(5), // A session has no state to save.
                },
            ],
        };
        fields.RefuseRest("sync");
        return role;
    }

    private static (ImmutableSortedDictionary<string, PropertyValue>, bool IsMonitor) ReadJobKeys(
        YamlFields fields,
        YamlReading reading
    )
    {
        var properties = ImmutableSortedDictionary.CreateBuilder<string, PropertyValue>(StringComparer.Ordinal);
        properties["run"] = PropertyValue.Of(SyncSpec.JobKind);
        foreach (var (key, alias, suitsMonitor) in JobKeys)
        {
            var given = alias is null ? key : fields.KeyOrAlias(key, alias);
            if (fields.Take(given) is not { } node)
                continue;
            reading.Give(fields.PathOf(key), node);
            if (!suitsMonitor && IsMonitor())
                reading.Report(fields.PathOf(given), "does not apply to a monitor; set a schedule or remove it.", node);
            else if (ResourceProperties.Read(node, fields.PathOf(given), reading) is { } value)
                properties[key] = value;
        }

        if (!IsMonitor())
            return (properties.ToImmutable(), false);

        // A failed run is not retried, because the next one follows anyway, for ever.
        properties["schedule"] = PropertyValue.Of("continuous 1s");
        properties["retries"] = PropertyValue.Of([KeyValuePair.Create("transient", "0")]);
        return (properties.ToImmutable(), true);

        bool IsMonitor() => properties.GetValueOrDefault("schedule") is null or { Text: Monitor };
    }

    private static SyncSpec ReadSpec(YamlFields fields, bool isMonitor, YamlReading reading)
    {
        var mode = fields.TakeParsed<SyncMode?>("rule", null, ParseMode);
        if (!reading.IsGiven(fields.PathOf("rule")))
            reading.Report(fields.PathOf("rule"), "is missing; use mirror, copy, newer-only or multi-way.", null);
        var spec = new SyncSpec
        {
            Mode = mode ?? SyncMode.MultiWay,
            Endpoints = SyncEndpointReader.Read(fields, mode, reading),
            IsMonitor = isMonitor,
            User = SyncEndpointReader.TakeUser(fields),
            Exclude = [.. fields.TakeList("exclude").Select(pattern => pattern.Text)],
            KeepSize = fields.TakeParsed<long?>("keep-size", null, ParseSize),
            Brake = ReadBrake(fields, reading),
            Locking = fields.TakeBoolean("locking", false),
            NumericIds = fields.TakeBoolean("numeric-ids", false),
        };
        spec = spec with { KeepVersions = fields.TakeDuration("keep-versions", spec.KeepVersions) };
        if (spec.KeepVersions < TimeSpan.FromDays(1) || spec.KeepVersions > MaxKeepVersions)
            Report("keep-versions", $"is {Durations.Format(spec.KeepVersions)}; it must be from 1d to 3650d.");
        if (spec.Exclude.Length > MaxPatterns || spec.Exclude.Any(text => text.Length is 0 or > MaxPatternLength))
            Report("exclude", $"may have up to {MaxPatterns} patterns of 1 to {MaxPatternLength} characters.");
        if (spec.Locking && spec.Mode != SyncMode.MultiWay)
            Report("locking", "needs rule: multi-way, because a one-way sync is edited only at its source.");
        else if (spec.Locking && !isMonitor)
            Report("locking", "needs a session that is always connected; remove the schedule.");
        else if (spec.Locking && spec.Endpoints.Any(endpoint => (endpoint.User ?? spec.User) != "root"))
            Report(
                "locking",
                "needs user: root at every endpoint, because only root can refuse other programs' opens."
            );
        return spec;

        void Report(string key, string message) => reading.Report(fields.PathOf(key), message, null);
    }

    private static (long?, string?) ParseSize(string text) =>
        ByteSize.TryParse(text, out var bytes) && bytes >= 1 << 20
            ? (bytes, null)
            : (null, $"is '{text}'; it must be a size of at least 1M, such as 50G.");

    private static (SyncMode?, string?) ParseMode(string text)
    {
        foreach (var mode in Enum.GetValues<SyncMode>())
        {
            if (SyncWriter.Format(mode) == text)
                return (mode, null);
        }

        return text switch
        {
            "two-way" => (SyncMode.MultiWay, null),
            "one-to-many" => (null, "is 'one-to-many'; use mirror, copy or newer-only with several destinations."),
            _ => (null, $"is '{text}'; it must be mirror, copy, newer-only or multi-way."),
        };
    }

    private static SyncBrakeSpec ReadBrake(YamlFields fields, YamlReading reading)
    {
        var usual = new SyncBrakeSpec();
        switch (fields.Take("brake"))
        {
            case null:
                return usual;
            case YamlScalarNode { Value: { } text } when Booleans.Parse(text) is { } enabled:
                return usual with { Enabled = enabled };
            case YamlMappingNode map when YamlFields.Of(map, fields.PathOf("brake"), reading) is { } limits:
                var brake = usual with
                {
                    MaxDeletions = limits.TakeParsed("max-deletions", usual.MaxDeletions, Number(1_000_000_000)),
                    MaxPercent = limits.TakeParsed("max-percent", usual.MaxPercent, text =>
                        Number(100)(text.TrimEnd('%'))
                    ),
                };
                limits.RefuseRest("brake");
                return brake;
            case var wrong:
                reading.Report(fields.PathOf("brake"), "must be off or { max-deletions: N, max-percent: N }.", wrong);
                return usual;
        }

        static Func<string, (int, string?)> Number(int most) =>
            text =>
                int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && number >= 1
                && number <= most
                    ? (number, null)
                    : (0, $"is '{text}'; it must be a whole number from 1 to {most}.");
    }
}
