namespace Holdfast.Contracts.Policies;

/// <summary>The response to POST /policies/{name}/run.</summary>
/// <param name="Warnings">What else the policy protects, and this request does not back up.</param>
/// <param name="IsValid">False if items may lack a job that backs them up to the policy's vaults.</param>
public sealed record PolicyRunResult(
    string Message,
    IReadOnlyList<PolicyRun> Runs,
    IReadOnlyList<string> Warnings,
    bool IsValid
);

/// <param name="Run">The ID of the queued run; null if none could be queued.</param>
/// <param name="Warning">Why no run was queued, or why it waits until a user acts.</param>
public sealed record PolicyRun(string Job, string DisplayName, string? Run, string? Warning)
{
    /// <summary>Gets whether the run began before the request, so that it may miss the latest changes.</summary>
    public bool HasBegun { get; init; }
}
