using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>Points to which the rules were applied together.</summary>
/// <param name="Data">Which database or file system they are of, if the same names have had several.</param>
/// <param name="Decisions">The newest first.</param>
public sealed record PointGroup(string? Data, IReadOnlyList<PointDecision> Decisions)
{
    public RestorePoint Newest => Decisions[0].Point;

    /// <summary>Gets whether points would go although no rule matches any, as after a mistyped tag.</summary>
    public bool MatchesNothing => !Decisions.Any(one => one.MatchesRule) && !Decisions.All(one => one.Keep);

    /// <param name="reasonOf">Returns a further reason to keep a point, or null.</param>
    public PointGroup AlsoKeep(Func<RestorePoint, string?> reasonOf) =>
        this with
        {
            Decisions = [.. Decisions.Select(one => one.Keep ? one : one.OrKeep(reasonOf(one.Point)))],
        };
}
