using System.Text.RegularExpressions;
using Holdfast.Management.Declarations;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.Tests.Service;
using YamlDotNet.RepresentationModel;
using static Holdfast.Management.Tests.Declarations.ConfigurationFolder;
using static Holdfast.Management.Tests.Declarations.ConfigurationSamples;

namespace Holdfast.Management.Tests.Declarations;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed partial class ConfigurationRoundTripTests : IAsyncLifetime, IDisposable
{
    private const string Discovery = """
        { "issuer": "{url}", "authorization_endpoint": "{url}", "token_endpoint": "{url}", "jwks_uri": "{url}",
          "keys": [] }
        """;

    private readonly ConfigurationFolder _folder = new();
    private readonly DevService _first = new();
    private readonly DevService _second = new();

    public Task InitializeAsync() => _first.InitializeAsync();

    public Task DisposeAsync() => Task.WhenAll(_first.DisposeAsync(), _second.DisposeAsync());

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_setting_survives_an_export_and_an_apply_to_a_new_cluster()
    {
        await using var provider = await Alerts.HttpReceiver.StartAsync(response: Discovery);
        var (node, port) = (await NodeOfAsync(_first), TestPorts.Reserve());
        var url = $"http://127.0.0.1:{port}/planted-path";
        _folder.Write("url", url);
        _folder.Write("mirror/.keep");
        _folder.Write("set-up/objects.yaml", ObjectsYaml(_folder.Path, node, port, provider.Url));
        _folder.Write("set-up/more/cluster.yml", ClusterYaml(_folder.Path, node), PolicyYaml("gold", _folder.Path));
        string[] apply = ["apply", "-f", $"{_folder.Path}/set-up", "--create-vault", "office"];
        await _first.RunAsync(0, ["secret", "set", "shop-db"], Password);
        Assert.True((await JsonAsync(_first, apply)).GetProperty("changed").GetBoolean());
        Assert.False((await JsonAsync(_first, apply)).GetProperty("changed").GetBoolean());

        var export = await ExportAsync(_first);
        var file = _folder.Write("export.yaml", export);
        await _first.RunAsync(0, ["diff", "-f", file, "--prune", "--exit-code"]);
        await _second.InitializeAsync();
        await _second.RunAsync(2, ["apply", "-f", file]);
        foreach (var name in SecretName().Matches(export).Select(match => match.Groups[1].Value))
            await _second.RunAsync(
                0,
                ["secret", "set", name],
                name.EndsWith("url", StringComparison.Ordinal) ? url : Password
            );
        await _second.RunAsync(0, ["apply", "-f", file]);

        Assert.Equal(export, await ExportAsync(_second));
        Assert.DoesNotContain("planted", export);
        Assert.Equal(["User.initial-password"], AllKeys().Except(KeysIn(export)));

        // The first files compare the values of the secrets too.
        await _second.RunAsync(0, ["diff", "-f", $"{_folder.Path}/set-up", "--exit-code"]);
        Assert.Null(await _second.FileWithAsync(Password));
    }

    [Fact]
    public async Task A_renamed_policy_keeps_its_snapshots_in_a_new_cluster()
    {
        var files = _folder.Write("gold.yaml", VaultYaml("office", _folder.Path), PolicyYaml("gold", _folder.Path));
        await _first.RunAsync(0, ["apply", "-f", files, "--create-vault", "office"]);
        await _first.RunAsync(0, ["policy", "run", "gold", "--wait"]);
        await _first.RunAsync(0, ["policy", "rename", "gold", "documents"]);
        var export = await ExportAsync(_first);
        await _second.InitializeAsync();
        await _second.RunAsync(0, ["secret", "set", "vault-office-password"], Password);

        await _second.RunAsync(0, ["apply", "-f", _folder.Write("export.yaml", export), "--prune", "--yes"]);

        await _second.Admin.PostAsync("vaults/office/catalogue");
        Assert.Contains("id: gold", export);
        Assert.Equal(export, await ExportAsync(_second));
        Assert.Equal(await JobsAsync(_first), await JobsAsync(_second));
        Assert.Single((await _second.Admin.GetAsync("snapshots?vault=office")).GetProperty("items").EnumerateArray());
        Assert.DoesNotContain("office", await _second.RunAsync(0, ["policy", "unmanaged"]));

        static async Task<string[]> JobsAsync(DevService dev) =>
            [
                .. (await dev.Admin.GetAsync("jobs"))
                    .EnumerateArray()
                    .Select(job => $"{job.GetProperty("name")}")
                    .Order(),
            ];
    }

    // Keys are derived from the API's types, so a new setting is listed here until the sample has it.
    private static IEnumerable<string> AllKeys()
    {
        return ObjectKind.All.SelectMany(kind => Below(kind.Name, kind.Shape));

        static IEnumerable<string> Below(string path, ValueShape shape) =>
            shape switch
            {
                MapShape map => map.Fields.SelectMany(field => Below($"{path}.{field.Key}", field.Shape)),
                ListShape list => Below(path, list.Item),
                _ => [path],
            };
    }

    private static IEnumerable<string> KeysIn(string yaml)
    {
        return from document in Configuration.YamlLoader.Load(yaml)
            let root = (YamlMappingNode)document.RootNode
            where root.Children.ContainsKey("kind")
            from key in Below(root["kind"].ToString(), root)
            select key;

        static IEnumerable<string> Below(string path, YamlNode node) =>
            node switch
            {
                YamlMappingNode map => map.SelectMany(entry => Below($"{path}.{entry.Key}", entry.Value)).Append(path),
                YamlSequenceNode list => list.SelectMany(item => Below(path, item)),
                _ => [path],
            };
    }

    [GeneratedRegex($@"{SecretReference.Sealed}: ([a-z0-9-]+)")]
    private static partial Regex SecretName();
}
