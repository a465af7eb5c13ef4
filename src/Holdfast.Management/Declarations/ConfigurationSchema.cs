using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Declarations;

/// <summary>
/// Generates the JSON Schema of a document. The readers of roles, syncs, calendars and policies declare their keys by
/// taking them, so they are given an unknown key in each map, and answer with the known ones.
/// </summary>
public static class ConfigurationSchema
{
    private const string Role = "roles: { r: { _: 0, resources: { p: { type: process, probes: [{ _: 0 }] } } } }";
    private const string Calendar = "{ kind: Calendar, name: c, _: 0 }";
    private const string Sync = """
        { kind: Sync, name: s, _: 0, endpoints: { e: { _: 0 }, f: {} }, brake: { _: 0 }, placement: { _: 0 } }
        """;
    private const string Policy = """
        { kind: Policy, name: p, _: 0, items: [{ _: 0, server: { _: 0 } }], fleet: [{ _: 0 }], schedule: { _: 0 },
          copies: [{ _: 0, retention: { _: 0 } }], retention: { _: 0 }, verification: { _: 0 } }
        """;

    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Write(IDeclarationSchema schema)
    {
        var roles = KeysOf(Read(Role))["properties"]!["roles"]!["properties"]!["r"]!.DeepClone();
        var probe = roles["properties"]!["resources"]!["properties"]!["p"]!["properties"]!["probes"]!["items"]!;
        roles["properties"]!["resources"] = MapOf(Resource(schema, probe));
        var sync = KeysOf(Read(Sync).Select(one => one with { Path = one.Path.Replace("syncs.s.", "") }));
        sync["properties"]!["endpoints"] = MapOf(sync["properties"]!["endpoints"]!["properties"]!["e"]!.DeepClone());
        var policy = KeysOf(PolicyText.Read(Policy, "").Problems);
        policy["properties"]!["things"] = policy["properties"]!["items"]!.DeepClone();

        // The keys of a job depend on what it runs, so none is refused.
        var job = Properties(schema.ResourceTypes.Single(type => type.Name == Cluster.Jobs.JobRoles.ResourceType));
        job["properties"]!["placement"] = sync["properties"]!["placement"]!.DeepClone();
        List<(string Kind, JsonObject Keys)> kinds =
        [
            ("Job", Named(job)),
            ("Calendar", Named(KeysOf(Read(Calendar)))),
            ("Sync", Named(sync)),
            ("Policy", Named(policy)),
            .. ObjectKind.All.Select(kind =>
                (kind.Name, kind.HasNames ? Named(kind.Shape.Describe()) : kind.Shape.Describe())
            ),
        ];
        foreach (var (_, keys) in kinds)
        {
            keys["properties"]!["kind"] = new JsonObject();
            keys["patternProperties"] = new JsonObject { ["^x-"] = new JsonObject() };
        }

        var document = new JsonObject
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["title"] = "Holdfast configuration",
            ["properties"] = new JsonObject
            {
                ["kind"] = Choice(kinds.Select(one => one.Kind)),
                ["roles"] = new JsonObject { ["additionalProperties"] = roles },
            },
            ["allOf"] = new JsonArray([.. kinds.Select(one => When("kind", one.Kind, one.Keys))]),
        };
        return document.ToJsonString(Indented) + "\n";

        IEnumerable<Configuration.DeclarationProblem> Read(string yaml) => schema.Read(yaml, "", null).Problems;
    }

    // The values have several forms, such as a text or a list, so only the keys are described.
    private static JsonObject KeysOf(IEnumerable<Configuration.DeclarationProblem> problems)
    {
        JsonObject root = [];
        foreach (var problem in problems.Where(one => one.KnownKeys is not null).OrderBy(one => one.Path.Length))
        {
            var map = root;
            foreach (var part in problem.Path.Split('.').SkipLast(1))
            {
                map = Child(Child(map, "properties"), part.Split('[')[0]);
                map = part.EndsWith(']') ? Child(map, "items") : map;
            }

            foreach (var key in problem.KnownKeys!)
                Child(Child(map, "properties"), key);
            map["additionalProperties"] = false;
        }

        return root;

        static JsonObject Child(JsonObject parent, string name) => (parent[name] ??= new JsonObject()).AsObject();
    }

    private static JsonObject Resource(IDeclarationSchema schema, JsonNode probe) =>
        new()
        {
            ["required"] = new JsonArray("type"),
            ["properties"] = new JsonObject
            {
                ["type"] = Choice(schema.ResourceTypes.Select(type => type.Name)),
                ["probes"] = new JsonObject { ["items"] = probe.DeepClone() },
                ["idle"] = probe.DeepClone(),
            },
            ["allOf"] = new JsonArray([
                .. schema.ResourceTypes.Select(type => When("type", type.Name, Properties(type))),
            ]),
        };

    private static JsonObject Properties(ResourceTypeInfo type) =>
        new()
        {
            ["properties"] = new JsonObject(
                type.Properties.DistinctBy(one => one.Name)
                    .Select(one =>
                        KeyValuePair.Create(one.Name, (JsonNode?)new JsonObject { ["description"] = one.Help })
                    )
            ),
        };

    private static JsonObject Named(JsonObject keys)
    {
        keys["properties"]!["name"] = new JsonObject();
        (keys["required"] ??= new JsonArray()).AsArray().Add((JsonNode)"name");
        return keys;
    }

    private static JsonObject MapOf(JsonNode value) => new() { ["additionalProperties"] = value };

    private static JsonObject Choice(IEnumerable<string> names) =>
        new() { ["enum"] = new JsonArray([.. names.Select(name => (JsonNode)name)]) };

    private static JsonObject When(string key, string value, JsonObject then) =>
        new()
        {
            ["if"] = new JsonObject
            {
                ["required"] = new JsonArray(key),
                ["properties"] = new JsonObject { [key] = new JsonObject { ["const"] = value } },
            },
            ["then"] = then,
        };
}
