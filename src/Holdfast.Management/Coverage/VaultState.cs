using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Compliance;
using Holdfast.Model.Presence;

namespace Holdfast.Management.Coverage;

/// <summary>A vault that is registered or that a job writes to, with the outcome of its last listing.</summary>
/// <param name="Location">Its key in the catalog.</param>
/// <param name="RegisteredName">Null if only jobs name it.</param>
internal sealed record VaultState(string Location, string? RegisteredName)
{
    public string Name => RegisteredName ?? VaultPlace.Split(Location).Place;

    /// <summary>Gets the other names under which its location is registered.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    public DateTimeOffset? Listed { get; init; }

    /// <summary>Gets the nodes that listed it. A directory is wherever they have that path.</summary>
    public IReadOnlyList<string> ListedOn { get; init; } = [];

    /// <summary>Gets the last run of each of its jobs at that time, as <c>JOB:RUN</c>.</summary>
    public IReadOnlySet<string> ListedRuns { get; init; } = new HashSet<string>();

    /// <summary>Gets why its catalog cannot be trusted; null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets since when it has been slow to answer; null while it answers.</summary>
    public DateTimeOffset? SlowSince { get; init; }

    /// <summary>Gets the damage that a check has recorded in it, whoever ran that check.</summary>
    public VaultDamageInfo? Damage { get; init; }

    /// <summary>Gets when the test restores that it has on record failed, by snapshot ID.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? FailedTests { get; init; }

    /// <summary>Gets what its policies should have in it, and what has vanished; null if that is not watched.</summary>
    public ExpectedPoints? Expected { get; init; }

    /// <summary>Gets why it could not be compared with that list after its last listing.</summary>
    public string? ComparisonProblem { get; init; }

    /// <summary>Stops trusting its catalog once it has been slow for too long.</summary>
    public VaultState At(DateTimeOffset now) =>
        Problem is null && now - SlowSince > CopyRules.GracePeriod
            ? this with
            {
                Problem = $"It has not answered since {Words.Time(SlowSince!.Value)}.",
            }
            : this;

    public bool HasName(string name) => RegisteredName == name || Aliases.Contains(name);

    public static string Normalize(string location) => location.Length > 1 ? location.TrimEnd('/') : location;
}
