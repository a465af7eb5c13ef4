using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SecurityPageTests
{
    [Theory]
    [InlineData("docs/guides/security.md")]
    [InlineData("docs/reference/security.md")]
    public void Each_claim_names_tests_that_exist(string page)
    {
        var lines = File.ReadAllLines(Path.Join(DevService.Root(), page));
        var claims = lines.Where(
            (line, index) =>
                line.StartsWith('|')
                && !line.StartsWith("| ---", StringComparison.Ordinal)
                && lines[index - 1].Length > 0
        );
        var sources = (
            from project in Directory.EnumerateDirectories(Path.Join(DevService.Root(), "tests"), "*.Tests")
            from file in Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
            select File.ReadAllText(file)
        ).ToList();

        Assert.NotEmpty(claims);
        Assert.All(claims.SelectMany(claim => Regex.Match(claim, "<!-- (.+) -->").Groups[1].Value.Split(' ')), test =>
            Assert.True(
                test.Length > 0 && sources.Any(source => source.Contains($" {test}(", StringComparison.Ordinal)),
                $"A claim names no test, or the missing test '{test}'."
            )
        );
    }

    [Theory]
    [InlineData("POST /roles/{role}/stop")]
    [InlineData("POST /roles/{role}/move")]
    [InlineData("POST /nodes/{node}/drain")]
    [InlineData("POST /cluster/stop")]
    [InlineData("POST /jobs/{job}/pause")]
    [InlineData("POST /schedulers/{node}/stop")]
    [InlineData("POST /mutes")]
    [InlineData("POST /syncs/{sync}/unlock")]
    [InlineData("GET /snapshots/{id}/files")]
    public void An_operator_has_the_documented_rights(string route) =>
        Assert.Equal(AccessLevel.Operator, Assert.Single(ContractCatalog.All, one => $"{one}" == route).Level);
}
