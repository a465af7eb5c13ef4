namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>How much was exercised, so that a clean result cannot come from doing nothing.</summary>
internal sealed class Counts
{
    public SortedDictionary<string, long> Steps { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets or sets the number of snapshots that prune jobs forgot.</summary>
    public long Expired { get; set; }

    /// <summary>Gets or sets the number of snapshots that previews announced.</summary>
    public long Previewed { get; set; }

    public long Copied { get; set; }

    /// <summary>Gets or sets the number of restore points that were reported as removed outside Holdfast.</summary>
    public long Missing { get; set; }

    public long CopiedBack { get; set; }

    public long Verdicts { get; set; }

    public long ClosedAlerts { get; set; }

    public void AddStep(string kind, long count = 1) => Steps[kind] = Steps.GetValueOrDefault(kind) + count;

    public void Add(Counts other)
    {
        foreach (var (kind, count) in other.Steps)
            AddStep(kind, count);
        Expired += other.Expired;
        Previewed += other.Previewed;
        Copied += other.Copied;
        Missing += other.Missing;
        CopiedBack += other.CopiedBack;
        Verdicts += other.Verdicts;
        ClosedAlerts += other.ClosedAlerts;
    }
}
