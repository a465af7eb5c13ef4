using Holdfast.Lab.Observation;

namespace Holdfast.Demo.Faults;

/// <summary>
/// What must be true after a fault, beside what always must: no acknowledged write lost, no moment with two owners, and that
/// services and redundancy come back by themselves.
/// </summary>
/// <param name="Text">What is expected, for the reader of the results.</param>
/// <param name="Judge">Says what was otherwise, in one sentence; null when it was so.</param>
internal sealed record Expectation(string Text, Func<Observed, string?> Judge)
{
    /// <summary>Nothing beside what always must be true.</summary>
    public static Expectation ComesBack { get; } = new("recovers automatically", _ => null);

    /// <summary>No role was stopped or moved: what its owner held of it when the fault struck it held all the time.</summary>
    public static Expectation NothingHappens { get; } = new("no role stops or moves", seen =>
        seen.Facts.FirstOrDefault(fact => fact.Kind != OwnershipKind.Process && (fact.From > seen.Struck || fact.To is not null)) is { } changed
            ? $"{changed.Host} {(changed.From > seen.Struck ? "acquired" : "released")} {changed.Name} of {changed.Role}" : null);

    /// <summary>Every role stops before anybody could have been allowed to take it, and stays so until the fault is lifted.</summary>
    public static Expectation StopsInTime { get; } = new("roles stop within the lease and margin, then recover automatically", seen =>
        seen.LastStop is not { } stop ? "the roles did not stop"
        : stop > seen.LeaseAndMargin ? $"the roles stopped after {stop.TotalMilliseconds:0} ms, later than lease and margin ({seen.LeaseAndMargin.TotalMilliseconds:0} ms)" : null);

    /// <summary>The services keep their processes, and answer soon after the fault has ended.</summary>
    public static Expectation RidesThrough { get; } = new("no restart; serving within 2 s of the fault's end", seen =>
        seen.Restarts > 0 ? $"{seen.Restarts} restarts"
        : seen.Codes.Contains("resource.failed") ? "a resource failed"
        : seen.Outages.Max(outage => outage.FirstGood.EndedAt) - seen.Lifted is { TotalSeconds: > 2 } late ? $"serving again only after {late.TotalMilliseconds:0} ms" : null);

    /// <summary>Clients notice nothing beyond the jitter of a shared machine.</summary>
    public static Expectation NoOutage { get; } = new("no restart and no outage", seen =>
        seen.Restarts > 0 ? $"{seen.Restarts} restarts"
        : seen.Outages.Max(outage => outage.Duration) is { TotalMilliseconds: > 500 } gap ? $"a client waited {gap.TotalMilliseconds:0} ms" : NothingHappens.Judge(seen));

    /// <summary>The roles keep running, or restart where they were.</summary>
    public static Expectation SameOwner { get; } = new("roles stay on their owner", seen => seen.Facts.DistinctBy(fact => fact.Host).Count() > 1 ? "a role moved" : null);

    /// <summary>Something was told by the nodes, beside what always must be true.</summary>
    public static Expectation Tells(string text, string code) => new(text, seen => seen.Codes.Contains(code) ? null : $"no node reported {code}");
}
