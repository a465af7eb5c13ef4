namespace Holdfast.Cli.Tests.Reference;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ReferenceTests
{
    private static readonly Dictionary<string, Func<string>> Generators = new()
    {
        ["commands.md"] = CommandReference.Generate,
        ["configuration.md"] = ConfigurationReference.Generate,
        ["error-codes.md"] = ErrorReference.Generate,
        ["job-kinds.md"] = PropertyReference.GenerateJobKinds,
        ["resource-types.md"] = PropertyReference.GenerateResourceTypes,
        ["supported.md"] = SupportReference.Generate,
    };

    public static TheoryData<string> Pages => [.. Generators.Keys];

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_generated_page_matches_the_code(string page)
    {
        var generated = Generators[page]();
        var output = Directory.CreateDirectory(Path.Combine(Repository.Root, "artifacts", "reference"));
        File.WriteAllText(Path.Combine(output.FullName, page), generated);

        Assert.True(
            generated == Read(page),
            $"{page} is out of date. Run: cp artifacts/reference/*.md docs/reference/"
        );
    }

    [Fact]
    public void Every_YAML_key_is_documented() =>
        AssertDocumented(ProductSource.YamlKeys(), ConfigurationReference.Generate());

    [Fact]
    public void Every_environment_variable_is_documented() =>
        AssertDocumented(ProductSource.EnvironmentVariables(), Read("environment.md"));

    private static void AssertDocumented(IEnumerable<string> names, string page)
    {
        var documented = names.ToLookup(name => page.Contains($"`{name}`"));

        Assert.NotEmpty(documented[true]);
        Assert.False(documented.Contains(false), $"Not documented: {string.Join(", ", documented[false])}");
    }

    private static string Read(string page) =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", page));
}
