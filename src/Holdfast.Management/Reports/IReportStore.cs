namespace Holdfast.Management.Reports;

/// <summary>The delivery state of scheduled reports, which survives a failover.</summary>
internal interface IReportStore
{
    IReadOnlyList<ScheduledReport> All { get; }

    /// <summary>Changes a schedule, unless it has been deleted.</summary>
    /// <exception cref="HoldfastException">The store is unavailable, or the service has a newer owner.</exception>
    Task UpdateAsync(Guid id, Func<ScheduledReport, ScheduledReport> change, CancellationToken cancellationToken);
}
