using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Clusters;

/// <summary>Records a cluster's retried commands, because a retry can hide a needless failover or election.</summary>
/// <param name="summaryFile">Gets one line for each retry, which the summary of a test run counts.</param>
public sealed class RetryLog(string? summaryFile)
{
    private static readonly Lock Appending = new();

    /// <summary>Gets or sets whether a retry is refused unless a fault was injected.</summary>
    public bool RequiresFault { get; set; }

    /// <exception cref="UnprovokedRetryException">No fault explains the failure.</exception>
    internal void Add(string code, string[] arguments, CommandResult failure, bool hasFault)
    {
        if (RequiresFault && !hasFault)
        {
            throw new UnprovokedRetryException(
                $"'holdfast {string.Join(' ', arguments)}' needs a retry, but the test injected no fault: {failure.Output}"
            );
        }

        if (summaryFile is null)
            return;

        var cause = hasFault ? "after a fault" : "during set-up";
        lock (Appending)
            File.AppendAllText(summaryFile, $"holdfast {string.Join(' ', arguments.Take(2))}, {code}, {cause}\n");
    }
}
