namespace Holdfast;

/// <summary>What the process exits with; documented in docs/exit-codes.md and stable.</summary>
public enum ExitCode
{
    Ok = 0,
    Unexpected = 1,
    BadInput = 2,
    NotFound = 3,
    Conflict = 4,
    Unavailable = 5,
    Forbidden = 6,
    TimedOut = 7,
    Interrupted = 130,
    OutputClosed = 141,
}
