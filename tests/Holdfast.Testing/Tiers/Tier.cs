using System.Globalization;

namespace Holdfast.Testing;

/// <summary>What a test needs in order to run. Each tier may use everything that the ones above it use.</summary>
public static class Tier
{
    /// <summary>No root and no daemon. The test may run short commands. It is never rerun.</summary>
    public const string Quick = "quick";

    /// <summary>Root, or a real peer on this machine: restic, PostgreSQL, FUSE, qemu, a leash or a browser.</summary>
    public const string Integration = "integration";

    /// <summary>Lab hosts. The gate runs only those tests that have <see cref="SmokeAttribute"/>.</summary>
    public const string Lab = "lab";

    /// <summary>An emulated machine with a kernel of its own. The gate runs none of these tests.</summary>
    public const string Machine = "machine";

    /// <summary>Gets the tiers in the order in which they run.</summary>
    public static IReadOnlyList<string> All { get; } = [Quick, Integration, Lab, Machine];

    /// <summary>Gets whether a test should run its full number of rounds, seeds or variants, as in an area.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("HOLDFAST_LONG") == "1";

    /// <summary>The length of a campaign that would not fit in its area at full length. HOLDFAST_ROUNDS overrides it.</summary>
    public static int Rounds(int inGate, int inArea) =>
        Environment.GetEnvironmentVariable("HOLDFAST_ROUNDS") is { Length: > 0 } rounds
            ? int.Parse(rounds, CultureInfo.InvariantCulture)
        : IsLong ? inArea
        : inGate;
}
