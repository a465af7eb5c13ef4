using Holdfast.Testing;

namespace Holdfast.TestRunner;

/// <summary>What <c>./test</c> asks for. That script has validated it, and built the projects.</summary>
/// <param name="Selection"><c>gate</c>, <c>quick</c>, <c>projects</c>, or areas with spaces between them.</param>
/// <param name="Mark">The value of <see cref="Leftovers.Variable"/> for this run.</param>
/// <param name="Sources">A fingerprint of the checkout.</param>
internal sealed record RunOptions(string Selection, string Mark, string Sources, IReadOnlyList<string> Projects)
{
    public const string Gate = "gate";
    public const string Quick = "quick";
    public const string WholeProjects = "projects";
    public const string Results = "artifacts/test-results";

    public IReadOnlyList<string> Areas { get; } = [.. Area.All.Intersect(Selection.Split(' '))];

    public static bool Selects(string selection, TestMethod test) =>
        selection switch
        {
            Gate => test.IsInGate,
            Quick => test is { IsInGate: true, Tier: Tier.Quick },
            WholeProjects => !test.IsSlow,
            _ => test.Area == selection,
        };
}
