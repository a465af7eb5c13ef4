using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Parses the options of <c>recover cluster</c>, and validates them against the manifest. Pure.</summary>
internal sealed partial class RebuildOptions(IReadOnlyDictionary<string, string> options, ClusterLayout former)
{
    public const string Rehearse = "rehearse";

    public static IReadOnlyList<ScenarioOption> Definitions { get; } =
    [
        new(
            "nodes",
            "Nodes",
            "The replacement of each former node. By default, equal names match, and the others pair up by name order.",
            "OLD=NEW,…"
        ),
        new(
            "devices",
            "Devices",
            "The new device of each disk, or NODE:DEVICE+NODE:DEVICE for a replicated disk. "
                + "The default is the former device.",
            "ROLE/RESOURCE=PATH,…"
        ),
        new("addresses", "Addresses", "IP addresses to replace in the roles, if the network differs.", "OLD=NEW,…"),
        new(
            "replaces-vault",
            "Replaces vault",
            "The former location of this vault, if it has moved or is a copy. Backups then continue in this vault.",
            "LOCATION"
        ),
        new("skip", "Skip roles", "Roles or backup jobs whose data is not restored. They stay stopped.", "ROLE,…"),
        new(
            "overwrite",
            "Overwrite other data",
            "Erase disks that are not blank, and move aside the databases and directories of an earlier rebuild.",
            null
        ),
        new(
            "numeric-owners",
            "Keep numeric owners",
            "Restore owners and ACLs by number, as containers need. By default, they are found by name.",
            null
        ),
        SafetyCopyStep.SkipOption,
        Rewinds.DatabaseScenario.AcceptStatements,
        new(
            Rehearse,
            "Rehearse",
            "Restore the data on spare hosts, without applications, floating addresses, jobs or alerts.",
            null
        ),
    ];

    public bool IsRehearsal => options.ContainsKey(Rehearse);

    public bool Overwrite => options.ContainsKey("overwrite");

    public bool NumericOwners => options.ContainsKey("numeric-owners");

    public bool AcceptsStatements => options.ContainsKey(Rewinds.DatabaseScenario.AcceptStatements.Name);

    public bool NoSafetyCopy => options.ContainsKey(SafetyCopyStep.SkipOption.Name);

    public string? ReplacedVault(IEnumerable<string> locations) =>
        options.TryGetValue("replaces-vault", out var location) ? Require("replaces-vault", location, locations) : null;

    public HashSet<string> Skipped(IEnumerable<string> roles) =>
        [.. Items("skip").Select(name => Require("skip", name, roles))];

    public Dictionary<string, string> Nodes(IReadOnlyList<string> members)
    {
        var lost = former
            .Nodes.Where(node => node.Kind == NodeKind.Member)
            .Select(node => node.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        var map = Pairs("nodes", name => Require("nodes", name, lost), name => Require("nodes", name, members));
        foreach (var same in lost.Except(map.Keys).Intersect(members.Except(map.Values)).ToList())
            map[same] = same;
        foreach (var (old, next) in lost.Except(map.Keys).Zip(members.Except(map.Values)).ToList())
            map[old] = next;

        // A client is not replaced by a member. It can join again under its name.
        foreach (var client in former.Nodes.Where(node => node.Kind == NodeKind.Client))
            map[client.Name] = client.Name;
        return map;
    }

    public Dictionary<string, string> Devices() => AllDevices().ExceptBy(Copies().Keys, one => one.Key).ToDictionary();

    /// <summary>The devices for the two copies of replicated disks, by volume.</summary>
    public Dictionary<string, DiskLocation[]> Copies() =>
        AllDevices()
            .Where(one => !one.Value.StartsWith('/'))
            .ToDictionary(one => one.Key, one => ParseCopies(one.Key, one.Value));

    public Dictionary<string, string> Addresses() => Pairs("addresses", RequireAddress, RequireAddress);

    [GeneratedRegex(@"^([^:/]+):(/.+)\+([^:/+]+):(/.+)\z")]
    private static partial Regex TwoCopies();

    private Dictionary<string, string> AllDevices() =>
        Pairs("devices", name => Require("devices", name, former.Volumes.Select(volume => volume.Id)), path => path);

    private DiskLocation[] ParseCopies(string volume, string text)
    {
        if (DiskSource.Parse(former.Volumes.First(one => one.Id == volume).Device) is not DiskSource.Replicated)
            throw ScenarioErrors.InvalidOption("devices", $"'{text}' is not an absolute path.");
        return TwoCopies().Match(text) is { Success: true, Groups: var parts }
            ? [new(parts[1].Value, parts[2].Value), new(parts[3].Value, parts[4].Value)]
            : throw ScenarioErrors.InvalidOption(
                "devices",
                $"'{text}' is neither an absolute path nor NODE:DEVICE+NODE:DEVICE."
            );
    }

    private static string RequireAddress(string text) =>
        IPAddress.TryParse(text, out var address)
        && (text.Contains(':', StringComparison.Ordinal) || address.ToString() == text)
            ? text
            : throw ScenarioErrors.InvalidOption(
                "addresses",
                $"'{text}' is not an IP address without a prefix length."
            );

    private static string Require(string option, string name, IEnumerable<string> known) =>
        known.Contains(name)
            ? name
            : throw ScenarioErrors.InvalidOption(
                option,
                $"'{name}' is unknown. Choices: {string.Join(", ", known.DefaultIfEmpty("none"))}."
            );

    private string[] Items(string option) =>
        options.GetValueOrDefault(option)?.Split(',', StringSplitOptions.TrimEntries) ?? [];

    private Dictionary<string, string> Pairs(
        string option,
        Func<string, string> checkKey,
        Func<string, string> checkValue
    )
    {
        Dictionary<string, string> pairs = [];
        foreach (var item in Items(option))
        {
            if (item.Split('=', 2) is not [var key, var value])
                throw ScenarioErrors.InvalidOption(option, $"'{item}' must have the form OLD=NEW.");
            if (pairs.ContainsValue(value) || !pairs.TryAdd(checkKey(key), checkValue(value)))
                throw ScenarioErrors.InvalidOption(option, $"'{item}' repeats a name from an earlier pair.");
        }

        return pairs;
    }
}
