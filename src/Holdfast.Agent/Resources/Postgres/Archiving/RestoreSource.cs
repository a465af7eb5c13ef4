using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>The <c>restore</c> map of a <c>postgresql</c> resource. Its keys are options of <c>database restore</c>.</summary>
public static partial class RestoreSource
{
    public const string Vault = "vault";
    public const string PasswordFile = "password-file";
    public const string Database = "database";
    public const string Id = "id";
    public const string TargetTime = "target-time";
    public const string TargetLsn = "target-lsn";
    public const string TargetXid = "target-xid";
    public const string Immediate = "immediate";
    public const string Timeline = "timeline";
    public const string Base = "base";
    public const string UntilSnapshot = "until-snapshot";
    public const string ReplaceSource = "replace-source";

    /// <summary>Only a rewind has this key. See <see cref="DatabaseWanted.FollowsTime"/>.</summary>
    internal const string FollowsTime = "follows-time";

    private static readonly string[] Required = [Vault, PasswordFile, Database];
    private static readonly string[] Targets = [TargetTime, TargetLsn, TargetXid, Immediate];
    private static readonly string[] Keys = [.. Required, .. Targets, Id, Timeline, Base, UntilSnapshot, ReplaceSource];

    /// <summary>The problems of the map, each as a sentence that continues the property's name.</summary>
    public static IEnumerable<string> Validate(IReadOnlyDictionary<string, string> map)
    {
        foreach (var key in Required.Where(key => map.GetValueOrDefault(key) is null or ""))
            yield return $"needs the key {key}.";
        foreach (var (key, value) in map)
        {
            if (!Keys.Contains(key))
                yield return NearestName.Sentence("key", key, Keys);
            else if (Expected(key, value) is { } expected)
                yield return $"has an invalid {key}; it must be {expected}.";
        }

        if (Targets.Count(key => key == Immediate ? IsOn(map, key) : map.ContainsKey(key)) > 1)
            yield return $"has more than one recovery target; set only one of {string.Join(", ", Targets)}.";
    }

    /// <summary>The database and recovery target of a valid map.</summary>
    internal static DatabaseWanted DatabaseOf(IReadOnlyDictionary<string, string> map)
    {
        return new(
            map[Database],
            map.GetValueOrDefault(Id),
            Parse<DateTimeOffset>(TargetTime),
            map.GetValueOrDefault(TargetLsn),
            Parse<ulong>(TargetXid),
            IsOn(map, Immediate),
            Parse<uint>(Timeline),
            map.GetValueOrDefault(Base),
            ReplaceSource: IsOn(map, ReplaceSource),
            UntilSnapshot: map.GetValueOrDefault(UntilSnapshot)
        )
        {
            FollowsTime = IsOn(map, FollowsTime),
        };

        T? Parse<T>(string key)
            where T : struct, IParsable<T> =>
            !map.TryGetValue(key, out var text) ? null
            : T.TryParse(text, CultureInfo.InvariantCulture, out var value) ? value
            : throw ResourceFailure.Of("restore-failed", $"restore: {key} is out of range.");
    }

    internal static bool ReplacesSource(IReadOnlyDictionary<string, string> map) => IsOn(map, ReplaceSource);

    private static bool IsOn(IReadOnlyDictionary<string, string> map, string key) =>
        Booleans.Parse(map.GetValueOrDefault(key)) == true;

    // Never repeats the value: a vault's URL may contain a password.
    private static string? Expected(string key, string value) =>
        key switch
        {
            Vault when VaultPlace.Split(value).Login is not null =>
                "without credentials; save them with 'holdfast vault set'",
            Vault when VaultPlace.ProblemOf(value) is not null => VaultPlace.Forms,
            PasswordFile when !value.StartsWith('/') && !SealedPassword.IsReference(value) =>
                "an absolute path or sealed:ID",
            TargetTime when !IsAbsoluteTime(value) =>
                "a date and time with an offset, such as 2026-11-21T13:05:00+01:00",
            TargetLsn when !LsnPattern().IsMatch(value) => "a WAL position, such as 16/B374D848",
            TargetXid
            or Timeline
            or Id when !ulong.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _) => "a number",
            Immediate or ReplaceSource when Booleans.Parse(value) is null => "on or off",
            _ => null,
        };

    // A local or relative time would mean something else on another node or at a retry.
    private static bool IsAbsoluteTime(string value) =>
        TimePattern().IsMatch(value) && DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, out _);

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:\d\d)?)$")]
    private static partial Regex TimePattern();

    [GeneratedRegex("^[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}$")]
    private static partial Regex LsnPattern();
}
