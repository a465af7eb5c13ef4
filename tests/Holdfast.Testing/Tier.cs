namespace Holdfast.Testing;

/// <summary>Separates <c>./test</c> from <c>./test --long</c>.</summary>
public static class Tier
{
    public const string Name = "Tier";

    /// <summary><c>./test</c> filters out tests marked <c>[Trait(Tier.Name, Tier.Long)]</c>.</summary>
    public const string Long = "Long";

    /// <summary>Gets whether a test should run its full number of rounds, seeds or variants.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("HOLDFAST_LONG") == "1";
}
