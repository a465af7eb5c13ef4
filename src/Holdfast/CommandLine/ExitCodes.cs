using Holdfast.Cluster;
using Holdfast.Contracts.Client;

namespace Holdfast.Cli.CommandLine;

internal static class ExitCodes
{
    /// <summary>Every code with its meaning, for the help.</summary>
    public static readonly (ExitCode Code, string Meaning)[] All =
    [
        (ExitCode.Ok, "done"),
        (ExitCode.Unexpected, "unexpected error"),
        (ExitCode.BadInput, "invalid input or usage"),
        (ExitCode.NotFound, "object not found"),
        (ExitCode.Conflict, "not possible in the current state"),
        (ExitCode.Unavailable, "no agent, no quorum, or a node cannot be reached"),
        (ExitCode.Forbidden, "permission denied"),
        (ExitCode.TimedOut, "timed out while waiting"),
        (ExitCode.Interrupted, "interrupted (Ctrl-C)"),
        (ExitCode.OutputClosed, "standard output was closed (broken pipe)"),
    ];

    public static ExitCode Of(Exception exception) => exception switch
    {
        WaitTimeoutException => ExitCode.TimedOut,
        AgentFaultException => ExitCode.Unexpected,
        HoldfastException error => error.Kind switch
        {
            ErrorKind.Invalid => ExitCode.BadInput,
            ErrorKind.NotFound => ExitCode.NotFound,
            ErrorKind.Conflict => ExitCode.Conflict,
            ErrorKind.Unavailable => ExitCode.Unavailable,
            ErrorKind.TooMany => ExitCode.Unavailable,
            ErrorKind.Forbidden or ErrorKind.Unauthenticated => ExitCode.Forbidden,
            _ => ExitCode.Unexpected,
        },
        OperationCanceledException => ExitCode.Interrupted,
        _ => ExitCode.Unexpected,
    };
}
