using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class TestCatalogTests
{
    private static readonly TestMethod Test = new("Project", "Class.Method", Tier.Quick, Area.Cluster);

    [Fact]
    [Area(Area.Sync)]
    public void An_attribute_on_a_method_replaces_the_one_on_its_class()
    {
        var tests = TestCatalog.Read("Project", typeof(TestCatalogTests)).ToList();

        Assert.Equal(
            $"{typeof(TestCatalogTests).FullName}.{nameof(An_attribute_on_a_method_replaces_the_one_on_its_class)}",
            Assert.Single(tests, test => test.Area == Area.Sync).Name
        );
        Assert.Contains(tests, test => test.Area == Area.Tooling);
        Assert.All(tests, test => Assert.Equal(Tier.Quick, test.Tier));
    }

    [Fact]
    public void A_test_without_a_valid_tier_and_area_is_a_problem()
    {
        Assert.Null(Test.Problem);
        Assert.All(
            [
                Test with
                {
                    Tier = null,
                },
                Test with
                {
                    Area = null,
                },
                Test with
                {
                    Tier = "fast",
                },
                Test with
                {
                    Area = "clusters",
                },
                Test with
                {
                    NeedsRoot = true,
                },
                Test with
                {
                    IsSmoke = true,
                },
                Test with
                {
                    Tier = Tier.Lab,
                    IsSmoke = true,
                    IsSlow = true,
                },
            ],
            test => Assert.NotNull(test.Problem)
        );
    }

    [Theory]
    [InlineData(Tier.Quick, false, false, "quick gate projects cluster")]
    [InlineData(Tier.Quick, true, false, "cluster")]
    [InlineData(Tier.Integration, false, false, "gate projects cluster")]
    [InlineData(Tier.Integration, true, false, "cluster")]
    [InlineData(Tier.Lab, false, true, "gate projects cluster")]
    [InlineData(Tier.Lab, false, false, "projects cluster")]
    [InlineData(Tier.Machine, false, false, "projects cluster")]
    public void A_test_runs_in_its_area_and_where_its_tier_allows(string tier, bool isSlow, bool isSmoke, string runs)
    {
        var test = Test with { Tier = tier, IsSlow = isSlow, IsSmoke = isSmoke };
        string[] selections = [RunOptions.Quick, RunOptions.Gate, RunOptions.WholeProjects, .. Area.All];

        Assert.Equal(runs.Split(' '), selections.Where(selection => RunOptions.Selects(selection, test)));
    }
}
