using Holdfast.Contracts.Reports;

namespace Holdfast.Management.Reports;

internal interface IReportSource
{
    /// <summary>Gets whether everything has been loaded. After a failover, that takes a moment.</summary>
    bool IsSettled { get; }

    /// <summary>Builds a report. What cannot be read is unknown in it.</summary>
    Task<SummaryReport> BuildAsync(ReportPeriod period, CancellationToken cancellationToken);
}
