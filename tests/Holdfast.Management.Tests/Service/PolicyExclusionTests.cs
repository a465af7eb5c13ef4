using Holdfast.Management.Tests.Declarations;
using static Holdfast.Management.Tests.Declarations.ConfigurationSamples;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class PolicyExclusionTests(DevService dev) : IClassFixture<DevService>, IDisposable
{
    private readonly ConfigurationFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_policy_excludes_as_the_command_does_and_fails_without_its_exclude_file()
    {
        var (root, data) = (_folder.Path, $"{_folder.Path}/data");
        foreach (var name in "kept gone.TMP gone.log gone.BAK marked/gone marked/.skip cache/gone".Split(' '))
            Put(name, "text");
        Put("cache/CACHEDIR.TAG", "Signature: 8a477f597d28d172789f06886806bc55");
        Put("gone.large", new('x', 2048));
        var keys =
            $"iexclude: ['*.tmp'], exclude-file: {_folder.Write("exact", "*.log")}, exclude-if-present: .skip, "
            + $"iexclude-file: {_folder.Write("any-case", "*.bak")}, exclude-caches: on, exclude-larger-than: 1K";
        var policy = PolicyYaml("p", root, "v")
            .Replace($"{data} }}", $"{data}, {keys} }}")
            .Replace("0 2 29 2 *", "{ when: On demand, retries: { transient: 0 } }");
        var file = _folder.Write("p.yaml", VaultYaml("v", root), policy);
        await dev.RunAsync(0, ["apply", "-f", file, "--create-vault", "v"]);

        var result = await dev.RunAsync(0, ["policy", "run", "p", "--wait"]);

        Assert.Contains("3 excluded by size or a marker file", result);
        var saved = await dev.RunAsync(0, ["ls", "latest", "--vault", "v"]);
        Assert.Contains($"{data}/kept", saved);
        Assert.DoesNotContain("gone", saved);
        File.Delete($"{root}/exact");
        Assert.Contains($"exclude file '{root}/exact'", (await dev.TryAsync(["policy", "run", "p", "--wait"])).Errors);

        void Put(string name, string text)
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{data}/{name}")!);
            File.WriteAllText($"{data}/{name}", text);
        }
    }
}
