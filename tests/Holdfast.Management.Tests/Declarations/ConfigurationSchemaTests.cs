using System.Diagnostics;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;
using static Holdfast.Management.Tests.Declarations.ConfigurationSamples;

namespace Holdfast.Management.Tests.Declarations;

/// <summary>Checks the shipped schema with an independent validator.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ConfigurationSchemaTests
{
    // Prints one line for each invalid document.
    private const string Validator = """
        import json, sys, jsonschema, yaml
        schema = json.load(open(sys.argv[1]))
        jsonschema.Draft7Validator.check_schema(schema)
        for document in yaml.safe_load_all(open(sys.argv[2])):
            error = next(jsonschema.Draft7Validator(schema).iter_errors(document), None)
            if error: print(error.json_path, error.message)
        """;

    [Fact]
    public async Task Every_key_and_the_documents_of_the_guide_are_valid()
    {
        var guide = await File.ReadAllTextAsync(Path.Join(DevService.Root(), "docs/guides/configuration-in-git.md"));
        var examples = Regex.Matches(guide, "^```yaml\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline);

        var errors = await ValidateAsync([
            ObjectsYaml("/srv", "a", 25, "https://id.example.org"),
            ClusterYaml("/srv", "a"),
            ConfigurationTextTests.EveryPolicyKey + "\n",
            .. examples.Select(example => example.Groups[1].Value),
        ]);

        Assert.Empty(errors);
    }

    [Fact]
    public async Task Mistakes_are_invalid()
    {
        string[] mistakes =
        [
            "{ kind: Vaults, name: v }\n",
            "{ kind: Vault, name: v, location: /v, password: hunter22 }\n",
            "{ kind: User, name: u, level: king }\n",
            "{ kind: Settings, sessions: { hour: 1 } }\n",
            "{ kind: Policy, name: p, items: [{ folder: /srv }] }\n",
            "{ kind: Sync, name: s, endpoints: { a: { folder: /srv } } }\n",
            "{ kind: Job, name: j, placement: { on-node: a } }\n",
            "{ roles: { web: { resources: { r: { type: proces } } } } }\n",
        ];

        Assert.Equal(mistakes.Length, (await ValidateAsync(mistakes)).Length);
    }

    private static async Task<string[]> ValidateAsync(string[] documents)
    {
        using var folder = new ConfigurationFolder();
        var schema = Path.Join(DevService.Root(), "dist/share/configuration.schema.json");
        var start = new ProcessStartInfo(
            "/usr/bin/python3",
            ["-c", Validator, schema, folder.Write("a.yaml", documents)]
        );
        return (await TestProcess.RunAsync(start)).Succeeded().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
