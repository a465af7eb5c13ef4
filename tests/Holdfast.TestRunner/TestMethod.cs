namespace Holdfast.TestRunner;

/// <summary>A fact, or a theory with all its rows.</summary>
/// <param name="Name">The fully qualified name, as a filter of <c>dotnet test</c> takes it.</param>
internal sealed record TestMethod(string Project, string Name, string? Tier, string? Area)
{
    public bool IsSlow { get; init; }

    public bool IsSmoke { get; init; }

    /// <summary>Gets whether the test's attribute skips it without root.</summary>
    public bool NeedsRoot { get; init; }

    public bool IsInGate => IsSmoke || (!IsSlow && Tier is Testing.Tier.Quick or Testing.Tier.Integration);

    /// <summary>Gets what is wrong with the test's attributes; null if nothing is.</summary>
    public string? Problem =>
        this switch
        {
            { Tier: null } => "has no tier. Add [Tier(Tier.NAME)] to it or to its class",
            { Area: null } => "has no area. Add [Area(Area.NAME)] to it or to its class",
            _ when !Testing.Tier.All.Contains(Tier) => $"has the unknown tier '{Tier}'",
            _ when !Testing.Area.All.Contains(Area) => $"has the unknown area '{Area}'",
            { Tier: Testing.Tier.Quick, NeedsRoot: true } => "needs root, so its tier cannot be quick",
            { IsSmoke: true, Tier: not Testing.Tier.Lab } => "is a smoke test, so its tier must be lab",
            { IsSmoke: true, IsSlow: true } => "cannot be both a smoke test and slow",
            _ => null,
        };
}
