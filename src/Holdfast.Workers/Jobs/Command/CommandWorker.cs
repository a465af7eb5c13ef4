using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Runs a program to its end. A line <c>##holdfast checkpoint TEXT</c> that it prints is its checkpoint, which the next attempt finds in <c>HOLDFAST_CHECKPOINT</c>; a line
/// <c>##holdfast progress DONE TOTAL PATH</c> says how it goes. Exit code 0 is success, 75 (EX_TEMPFAIL) and a signal may be gone the next time, anything else will not.
/// Of the product's own commands more is known: their last lines say what came of it, and their exit codes what may be gone the next time.
/// </summary>
internal sealed partial class CommandWorker(TimeProvider time) : Worker<CommandJob>(CommandJob.Kind)
{
    /// <summary>The variable that holds the last checkpoint of an earlier attempt.</summary>
    public const string CheckpointVariable = "HOLDFAST_CHECKPOINT";

    private const string Mark = "##holdfast ";
    private const int TemporaryFailure = 75;
    private const int LongestSentence = 400;

    protected override async Task<WorkerMessage.Result> RunAsync(CommandJob job, WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var command = job.Command.Count > 0 ? job.Command
            : throw new HoldfastException(ErrorKind.Invalid, "worker.no-command", $"Job {assignment.Job} has no command.", "Set command in the job's configuration.");
        using var program = await StartAsync(command[0], [.. command.Skip(1)], assignment, stop);
        var begun = time.GetTimestamp();
        // The program, not what it leaves behind: a daemon that keeps the pipe open must not keep the run.
        var (before, result, problem) = ("", "", "");
        var lines = Task.WhenAll(HearAsync(program.StandardOutput, talk, line => (before, result) = (result, line)), HearAsync(program.StandardError, talk, line => problem = line));
        await talk.PhaseAsync("program", async () =>
        {
            using (stop.Register(program.Terminate)) await program.WaitForExitAsync(CancellationToken.None);
            return program.ExitCode;
        });
        await Task.WhenAny(lines, Task.Delay(TimeSpan.FromSeconds(2), time, CancellationToken.None));
        stop.ThrowIfCancellationRequested();

        var figures = System.Collections.Immutable.ImmutableSortedDictionary<string, long>.Empty.Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds);
        if (command[0] == CommandJob.OwnProgram) return ResultOf(program.ExitCode, $"{before} {result}".Trim(), problem) with { Figures = figures };
        return program.ExitCode switch
        {
            0 => new WorkerMessage.Result(Completed: true, $"{command[0]} exited with 0", Figures: figures),
            TemporaryFailure or > 128 => new WorkerMessage.Result(Completed: false, $"{command[0]} exited with {program.ExitCode}", ErrorClass.Transient, Figures: figures),
            var code => new WorkerMessage.Result(Completed: false, $"{command[0]} exited with {code}", ErrorClass.Permanent, Figures: figures),
        };
    }

    /// <summary>The line by which a program saves a checkpoint.</summary>
    public static string CheckpointLine(string text) => $"{Mark}checkpoint {text}";

    /// <summary>The line by which a program says how far it is.</summary>
    /// <param name="total">Null while that is not known.</param>
    public static string ProgressLine(long done, long? total, string? path) => string.Create(CultureInfo.InvariantCulture, $"{Mark}progress {done} {(total is { } all ? all : "-")}{(path is null ? "" : $" {path.ReplaceLineEndings(" ")}")}");

    /// <summary>What came of one of the product's own commands, in its words.</summary>
    /// <param name="exitCode">As <see cref="ExitCode"/>.</param>
    /// <param name="result">The last two lines of its output.</param>
    /// <param name="problem">The last line of its errors.</param>
    internal static WorkerMessage.Result ResultOf(int exitCode, string result, string problem)
    {
        if (exitCode == 0) return new(Completed: true, result.Length == 0 ? "done" : Sentence(result));
        var error = ErrorLine.Parse(problem);
        // A vault that others are at work in, or that does not answer, may be free or back the next time.
        var isTransient = exitCode is (int)ExitCode.Unavailable or (int)ExitCode.TimedOut or > 128
            || error?.Code == "lock.held";
        var said = error?.TextWithCode ?? result;
        return new(Completed: false, said.Length == 0 ? $"holdfast exited with {exitCode}" : Sentence(said), isTransient ? ErrorClass.Transient : ErrorClass.Permanent);
    }

    private static string Sentence(string line) => (line.Length <= LongestSentence ? line : line[..LongestSentence] + "…").TrimEnd('.');

    private static async Task<ChildProcess> StartAsync(string file, string[] arguments, WorkerAssignment assignment, CancellationToken stop)
    {
        var environment = LoginInput.EnvironmentFor(assignment.Logins);
        environment["HOLDFAST_RUN"] = assignment.Run;
        environment[CommandJob.AttemptVariable] = assignment.Attempt.ToString(CultureInfo.InvariantCulture);
        environment[CheckpointVariable] = assignment.Checkpoint is { ValueKind: JsonValueKind.String } text ? text.GetString() : "";
        if (assignment.Trace is { } trace) environment["TRACEPARENT"] = trace;
        if (assignment.BytesPerSecond is { } rate) environment["HOLDFAST_BYTES_PER_SECOND"] = rate.ToString(CultureInfo.InvariantCulture);
        if (assignment.Cache is { } cache) environment["XDG_CACHE_HOME"] = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") ?? cache;
        try
        {
            var program = ChildProcess.Start(new(file, arguments) { Environment = environment });
            if (assignment.Logins.Count > 0) await program.StandardInput.WriteAsync(LoginInput.LineFor(assignment.Logins).AsMemory(), stop);
            program.StandardInput.Close(); // What else it reads is nothing, and not the talk between worker and agent.
            return program;
        }
        catch (Win32Exception exception)
        {
            throw new HoldfastException(ErrorKind.Invalid, "worker.command-not-started", $"{file} could not be started: {exception.Message}", "Install it on every node that can run the job.", exception);
        }
    }

    private async Task HearAsync(StreamReader output, WorkerTalk talk, Action<string> said)
    {
        var rate = new ProgressRate(time);
        while (await output.ReadLineAsync() is { } line)
        {
            switch (line.StartsWith(Mark, StringComparison.Ordinal) ? line[Mark.Length..].Split(' ', 4) : [])
            {
                case ["checkpoint", ..]:
                    talk.Checkpoint(JsonSerializer.SerializeToElement(line[(Mark.Length + "checkpoint".Length)..].Trim(), TextJson.Default.String));
                    break;
                case ["progress", var done, .. var rest] when long.TryParse(done, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes):
                    talk.Progress(rate.Of(bytes, rest is [var total, ..] && long.TryParse(total, NumberStyles.None, CultureInfo.InvariantCulture, out var all) ? all : null, rest is [_, var path, ..] ? path : null));
                    break;
                default:
                    if (line.Length > 0) said(line);
                    talk.Log(line);
                    break;
            }
        }
    }

    [System.Text.Json.Serialization.JsonSerializable(typeof(string))]
    private sealed partial class TextJson : System.Text.Json.Serialization.JsonSerializerContext;
}
