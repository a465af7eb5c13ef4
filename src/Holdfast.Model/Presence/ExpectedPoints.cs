using Holdfast.Model.Retention;

namespace Holdfast.Model.Presence;

/// <summary>
/// What the policies had in one vault at its last listing, and what has vanished since (ADR 166). It is advisory:
/// without it, a loss goes unnoticed, but nothing more is deleted.
/// </summary>
/// <param name="Points">The oldest first.</param>
/// <param name="Claims">The rules at that listing. A prune job may have applied them before they changed.</param>
public sealed record ExpectedPoints(
    string VaultId,
    IReadOnlyList<ExpectedPoint> Points,
    IReadOnlyList<ExpectedLog> Logs,
    IReadOnlyList<RetentionClaim> Claims
)
{
    /// <summary>Gets how long a prune frees nothing after a loss that nobody accepts.</summary>
    public static TimeSpan HoldPeriod { get; } = TimeSpan.FromDays(14);

    /// <summary>Returns until when the vault's unused data must stay; null if it can be pruned.</summary>
    public DateTimeOffset? DataKeptUntil(DateTimeOffset now) =>
        Points
            .Where(point => point.IsMissing)
            .Select(point => point.Since)
            .Concat(Logs.Select(log => log.Loss?.Since))
            .Max() + HoldPeriod
            is { } until
        && until > now
            ? until
            : null;

    /// <summary>Gives up everything that was noticed to be missing up to a time.</summary>
    public ExpectedPoints AcceptUntil(DateTimeOffset noticed, DateTimeOffset now) =>
        this with
        {
            Points = [.. Points.Select(one => one.IsMissing && one.Since <= noticed ? one.Accepted(now) : one)],
            Logs = [.. Logs.Select(log => log.Loss?.Since <= noticed ? log with { Loss = null } : log)],
        };

    /// <summary>Gives up some points, also if no listing has shown yet that they are gone.</summary>
    public ExpectedPoints Accept(IEnumerable<string> lastingIds, DateTimeOffset now)
    {
        var ids = lastingIds.Select(ExpectedPoint.IdOf).ToHashSet();
        return this with { Points = [.. Points.Select(one => ids.Contains(one.Id) ? one.Accepted(now) : one)] };
    }

    /// <summary>Keeps at most so many points: those that are gone, and then the newest of each host.</summary>
    public ExpectedPoints Limit(int count)
    {
        if (Points.Count <= count)
            return this;
        var ranked =
            from same in Points.Reverse().GroupBy(point => point.Traits.Host)
            from one in same.Index()
            orderby one.Item.IsPresent, one.Index
            select one.Item;
        return this with { Points = [.. ranked.Take(count).OrderBy(point => point.Time)] };
    }
}
