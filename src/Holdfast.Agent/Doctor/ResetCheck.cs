using Holdfast.Agent.Events;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Doctor;

/// <summary>Reports that the leash reset this machine: once as an event, and for a week as a warning.</summary>
internal sealed class ResetCheck : ICheck
{
    private const string Advice = "Check the storage of that resource and the kernel log of the previous boot.";
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(7);

    /// <summary>Adds the last reset to the journal, unless an earlier agent did.</summary>
    public static void Announce(string stateDirectory, EventJournal journal)
    {
        var marker = Path.Combine(stateDirectory, "last-reset.announced");
        try
        {
            var announced = File.Exists(marker) ? File.ReadAllText(marker) : null;
            if (ResetReport.Last(stateDirectory) is not { } report || report.BootId == announced)
                return;
            journal.Add("node.reset", Describe(report));
            File.WriteAllText(marker, report.BootId);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A full or failing disk must not stop the agent. Without the marker, the next agent tries again.
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Finding>>(
            ResetReport.Last(context.StateDirectory) is { } report
            && context.Time.GetUtcNow() - report.At < WarningPeriod
                ? [context.Warning("reset", Describe(report), Advice)]
                : []
        );

    private static string Describe(ResetReport report) => $"The leash reset this node at {report.At:u}. {report.Cause}";
}
