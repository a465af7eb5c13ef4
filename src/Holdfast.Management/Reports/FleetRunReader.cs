using System.Collections.Concurrent;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Fleet;
using Holdfast.Management.Link;

namespace Holdfast.Management.Reports;

/// <summary>Reads the runs of fleet machines, which are on the fleet server and not in the history.</summary>
internal sealed class FleetRunReader(AgentLink agent)
{
    /// <exception cref="IOException">The fleet server did not answer its last poll.</exception>
    /// <exception cref="HoldfastException">It does not answer now.</exception>
    public async Task<IReadOnlyList<RunSummary>> ReadAsync(
        FleetView fleet,
        ReportPeriod period,
        CancellationToken cancellationToken
    )
    {
        if (fleet.Error is { } error)
            throw new IOException(error);

        ConcurrentBag<RunSummary> summaries = [];
        await Parallel.ForEachAsync(
            fleet.Machines.Where(machine =>
                machine.State != FleetMachineState.Revoked || machine.LastContact >= period.From
            ),
            new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancellationToken },
            async (machine, stop) =>
            {
                try
                {
                    var detail = await agent.CallAsync(FleetApi.GetMachine.At(machine.Name), stop);
                    summaries.Add(ReportSections.FleetRuns(detail, period));
                }
                catch (HoldfastException deleted) when (deleted.Kind == ErrorKind.NotFound)
                {
                    // It was deleted since the last poll.
                }
            }
        );
        return ReportSections.Runs(summaries);
    }
}
