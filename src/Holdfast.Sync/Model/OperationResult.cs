namespace Holdfast.Sync.Model;

/// <summary>How an operation ended. Unless it was applied, it changed nothing. The numbers are transmitted.</summary>
public enum OperationOutcome
{
    Applied = 0,

    /// <summary>
    /// The path, its origin or the sender's file changed since the plan, or the parent is not a directory. The endpoint
    /// that noticed has rescanned the path, so that the next plan sees the change.
    /// </summary>
    Stale = 1,

    /// <summary>The directory to delete or replace is not empty. The endpoint has rescanned it.</summary>
    NotEmpty = 2,

    /// <summary>The file system or the quota is full.</summary>
    NoSpace = 3,

    /// <summary>This endpoint could not make the change.</summary>
    Failed = 4,

    /// <summary>The sender could not read the file.</summary>
    SourceFailed = 5,
}

/// <summary>The result of one operation.</summary>
/// <param name="Sequence">The path's new sequence number, if the operation was applied.</param>
/// <param name="Problem">
/// The cause of a failure. If the operation was applied or is stale, a warning, such as attributes that were lost.
/// </param>
public readonly record struct OperationResult(OperationOutcome Outcome, long Sequence = 0, SyncProblem? Problem = null);
