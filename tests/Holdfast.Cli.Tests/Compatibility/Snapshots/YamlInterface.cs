using System.Text.RegularExpressions;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.Tests.Reference;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using PolicyText = Holdfast.Management.Policies.PolicyText;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The YAML keys: all of them, and those of each section, resource type and job kind.</summary>
internal static partial class YamlInterface
{
    // Each map has an unknown key, so that the reader's error lists the keys that it accepts there.
    private const string Declarations = """
        zzzzzzzz: 1
        roles:
          r:
            zzzzzzzz: 1
            resources: { p: { type: process, command: [x], probes: [{ tcp: 'a:1', zzzzzzzz: 1 }] } }
        ---
        { kind: Job, name: j, run: command, command: [x], placement: { zzzzzzzz: 1 } }
        ---
        { kind: Calendar, name: c, days: [mon], zzzzzzzz: 1 }
        ---
        kind: Sync
        name: s
        zzzzzzzz: 1
        brake: { zzzzzzzz: 1 }
        endpoints: { a: { zzzzzzzz: 1 }, b: {} }
        """;

    private const string Policy = """
        kind: Policy
        name: p
        zzzzzzzz: 1
        items: [{ zzzzzzzz: 1, server: { zzzzzzzz: 1 } }]
        copies: [{ zzzzzzzz: 1 }]
        schedule: { zzzzzzzz: 1 }
        retention: { zzzzzzzz: 1 }
        verification: { zzzzzzzz: 1 }
        """;

    // The reference is generated from the same rules as the entries of resource types and job kinds.
    public static IEnumerable<InterfaceEntry> Describe(Manual? manual) =>
        [
            .. Sections()
                .Append(new("yaml", ProductSource.YamlKeys()))
                .Append(new("yaml job aliases", JobAliases()))
                .Select(entry => entry with { Members = manual?.Shown(entry.Members) ?? entry.Members }),
            .. ResourceTypes.All.SelectMany(type => Describe($"resource {type.Name}", type.Properties)),
            .. JobKinds.All.SelectMany(kind => Describe($"job {kind.Name}", kind.Properties)),
        ];

    private static IEnumerable<InterfaceEntry> Describe(string name, IEnumerable<PropertyRule> rules) =>
        [
            new(name, rules.Select(rule => rule.Name)),
            InterfaceEntry.Requirements(name, rules.Where(rule => rule.Required).Select(rule => rule.Name)),
        ];

    private static IEnumerable<InterfaceEntry> Sections() =>
        from problem in DeclarationReader
            .Read(Declarations, "declarations.yaml", nodes: null)
            .Problems.Concat(PolicyText.Read(Policy, "policy.yaml").Problems)
        let match = AvailableKeys().Match(problem.Message)
        where match.Success
        select new InterfaceEntry($"yaml {match.Groups["section"]}", match.Groups["keys"].Value.Split(", "));

    private static IEnumerable<string> JobAliases() =>
        from text in ProductSource.Files
        where text.Contains("class JobAliases", StringComparison.Ordinal)
        from match in DictionaryKey().Matches(text)
        select match.Groups["key"].Value;

    [GeneratedRegex(@"in a (?<section>[a-z ]+); available: (?<keys>.+)\.$")]
    private static partial Regex AvailableKeys();

    [GeneratedRegex("""\["(?<key>[a-z-]+)"\] =""")]
    private static partial Regex DictionaryKey();
}
