using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>What only a database engine knows: how a vault's base backups and logs depend on each other.</summary>
public interface ILogChains
{
    /// <summary>Gets the base backups that lead to a current timeline which has none of its own.</summary>
    IReadOnlySet<string> TimelineBases { get; }

    /// <summary>
    /// Returns the IDs of a group's base backups, back to the one that leads to the start of <c>within</c>.
    /// </summary>
    IEnumerable<string> FindWindowBases(IEnumerable<RestorePoint> bases, KeepRules rules, DateTimeOffset now);

    /// <summary>Returns a function that gives the reason to keep a log snapshot, or null, by its ID.</summary>
    /// <param name="expired">The base backups that go.</param>
    /// <param name="standalone">The base backups that stay without the log that follows them.</param>
    Func<string, string?> PlanLogs(IReadOnlySet<string> expired, IReadOnlySet<string> standalone);
}
