using Holdfast.Contracts.Helpers;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Helpers;

/// <summary>How a helper ended. It has neither a result nor an error if it crashed or was killed.</summary>
/// <param name="Process">Its exit code and last output, which only explain a crash.</param>
internal sealed record HelperOutcome<TResult>(RunResult Process, TResult? Result, HelperError? Error)
    where TResult : class
{
    /// <summary>Returns the result, or throws the helper's error.</summary>
    public TResult Require(Func<RunResult, HoldfastException> describeCrash) =>
        Result ?? throw (Error?.ToException() ?? describeCrash(Process));
}
