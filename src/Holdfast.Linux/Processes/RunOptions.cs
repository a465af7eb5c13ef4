namespace Holdfast.Linux.Processes;

/// <summary>The input, output and time limit of <see cref="ProcessRunner"/>.</summary>
public sealed record RunOptions
{
    /// <summary>Gets the standard input, which the program need not read. The default is empty.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>
    /// Gets the consumer of standard output. The program blocks while the consumer is behind, and is killed if the
    /// consumer throws. The default collects the output in <see cref="ProcessResult.Output"/>.
    /// </summary>
    /// <remarks>A failed program's output ends like any other. Only the exit code shows that it is complete.</remarks>
    public Func<Stream, CancellationToken, Task>? ReadOutput { get; init; }

    /// <summary>Gets the time after which the program is killed. The default is no limit.</summary>
    public TimeSpan TimeLimit { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Gets the clock for <see cref="TimeLimit"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
