using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>A job of the running cluster that backs up a database which is not replicated.</summary>
/// <param name="Role">The role that it runs with; null if it runs with none.</param>
internal sealed record StandaloneJob(string Name, DatabaseJob Options, string? Role, JobStatus? Status)
{
    public bool IsLog => Options.Settings.Type == "log";
}
