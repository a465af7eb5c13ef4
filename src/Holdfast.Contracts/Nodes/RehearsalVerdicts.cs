using Holdfast.Cluster.Roles;

namespace Holdfast.Contracts.Nodes;

/// <summary>What a rehearsal has shown. Pure.</summary>
public static class RehearsalVerdicts
{
    public const string Works = "works";
    public const string PartlyTested = "partly-tested";
    public const string NotTested = "not-tested";
    public const string Differs = "differs";
    public const string Failed = "failed";

    // These serve no client themselves.
    private static readonly string[] Supporting = ["ip-address", "network-name", "disk", "files"];

    public static string Of(RoleSpec role, IReadOnlyList<RehearsedResource> results, bool hasDifferences)
    {
        var skipped = results.Where(result => result.Outcome == "skipped").Select(result => result.Name).ToList();
        var main = role.Resources.Where(one =>
            one is { NonCritical: false, Desired: DesiredState.Online } && !Supporting.Contains(one.Type)
        );
        return results.Any(result => result.Outcome == "failed") ? Failed
            : hasDifferences ? Differs
            : skipped.Count == results.Count || main.Any(one => skipped.Contains(one.Name.Value)) ? NotTested
            : skipped.Count > 0 ? PartlyTested
            : Works;
    }
}
