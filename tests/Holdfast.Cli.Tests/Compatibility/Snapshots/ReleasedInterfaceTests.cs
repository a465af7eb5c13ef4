namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Compares the build with the snapshot of each release. README.md describes the snapshots.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class ReleasedInterfaceTests
{
    private static readonly Lazy<IReadOnlyList<InterfaceEntry>> Current = new(DescribeAndSave);

    public static TheoryData<string> Releases =>
        [.. File.ReadLines(Path.Combine(Repository.Root, "packaging/releases")).Select(commit => commit[..8])];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Nothing_that_was_released_has_been_removed(string release)
    {
        var current = Current.Value.ToDictionary(entry => entry.Name);

        var changes = File.ReadLines(
                Path.Combine(Repository.Root, $"tests/Holdfast.Cli.Tests/Compatibility/Snapshots/{release}.txt")
            )
            .Select(InterfaceEntry.Parse)
            .SelectMany(released => released.BreakingChanges(current.GetValueOrDefault(released.Name)))
            .ToList();

        Assert.True(changes.Count == 0, $"Breaking changes since {release}:\n{string.Join('\n', changes)}");
    }

    [Theory]
    [InlineData("json Job: name", "json Job: name=string next=number", false)]
    [InlineData("json Job: name", "json Job: next=number", true)]
    [InlineData("json Job: name=string", "json Job: name=number", true)]
    [InlineData("json Job:", null, true)]
    [InlineData("holdfast job run requires: $1 --node", "holdfast job run requires: $1", false)]
    [InlineData("holdfast job run requires: $1", "holdfast job run requires: $1 --node", true)]
    public void Removals_other_types_and_new_requirements_are_breaking(string released, string? current, bool breaks) =>
        Assert.Equal(
            breaks,
            InterfaceEntry.Parse(released).BreakingChanges(current is null ? null : InterfaceEntry.Parse(current)).Any()
        );

    private static IReadOnlyList<InterfaceEntry> DescribeAndSave()
    {
        var entries = PublicInterface.Describe();
        var artifacts = Directory.CreateDirectory(Path.Combine(Repository.Root, "artifacts"));
        File.WriteAllLines(Path.Combine(artifacts.FullName, "interface.txt"), entries.Select(entry => $"{entry}"));
        return entries;
    }
}
