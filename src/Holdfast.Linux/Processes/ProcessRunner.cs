using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Runtime.ExceptionServices;
using CliWrap;

namespace Holdfast.Linux.Processes;

/// <summary>Runs a program to its end. Only this class uses CliWrap, so the library loads on the first run.</summary>
public static class ProcessRunner
{
    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="RunAsync(ProcessSpec, RunOptions, CancellationToken)"/>
    public static Task<ProcessResult> RunAsync(ProcessSpec spec, CancellationToken cancellationToken) =>
        RunAsync(spec, new RunOptions(), cancellationToken);

    /// <summary>
    /// Returns when the program has exited and its output has ended. Cancellation and the time limit kill the program
    /// and its descendants.
    /// </summary>
    /// <exception cref="Win32Exception">It could not be started; the native error code is the errno.</exception>
    /// <exception cref="TimeoutException">The time limit passed.</exception>
    public static async Task<ProcessResult> RunAsync(
        ProcessSpec spec,
        RunOptions options,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var limit = new CancellationTokenSource(options.TimeLimit, options.Time);
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var (output, errors, reading) = ("", new OutputTail(), Task.CompletedTask);
        var readOutput = options.ReadOutput
            ?? (async (stream, token) => output = await new StreamReader(stream).ReadToEndAsync(token));
        var run = Start(
            spec,
            PipeSource.FromBytes(options.Input),
            // On the pool: CliWrap starts to drain standard error only after this delegate has returned.
            PipeTarget.Create((stream, token) => reading = Task.Run(() => readOutput(stream, token), token)),
            PipeTarget.Create((stream, token) => errors.ReadAsync(new StreamReader(stream), token)),
            kill.Token
        );
        try
        {
            var exitCode = (await run.WaitAsync(kill.Token)).ExitCode;
            return new(exitCode, output, errors.ToString());
        }
        catch (OperationCanceledException) when (kill.IsCancellationRequested)
        {
            // CliWrap waits for the killed program without limit, but one that is blocked on a dead disk never exits.
            await Task.WhenAny(run, Task.Delay(KillLimit, TimeProvider.System, CancellationToken.None));
            await Task.WhenAny(reading); // The consumer must not outlive this call.
            cancellationToken.ThrowIfCancellationRequested();
            throw new TimeoutException(
                $"{spec.Program} did not finish within {options.TimeLimit.TotalSeconds:0.###} s."
            );
        }
    }

    private static Task<CommandResult> Start(
        ProcessSpec spec,
        PipeSource input,
        PipeTarget output,
        PipeTarget errors,
        CancellationToken kill
    )
    {
        // Not Cli.Wrap: it reads the current directory, which fails when that was deleted.
        var command = new Command(
            spec.FileName,
            arguments: "",
            workingDirPath: "",
            ResourcePolicy.Default,
            Credentials.Default,
            ReadOnlyDictionary<string, string?>.Empty,
            CommandResultValidation.None,
            input,
            output,
            errors
        );
        try
        {
            return command.ExecuteAsync(spec.ApplyTo, null, kill, CancellationToken.None).Task;
        }
        catch (Exception wrapper) when (wrapper.InnerException is Win32Exception cause)
        {
            ExceptionDispatchInfo.Throw(cause); // CliWrap's own exception has neither the errno nor its message.
            throw;
        }
    }
}
