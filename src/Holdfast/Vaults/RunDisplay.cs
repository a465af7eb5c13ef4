using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Jobs;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>Shows how far a run is: a line that moves on a terminal, lines of JSON with <c>--json</c>, to the worker of a job what that passes on; nothing else.</summary>
/// <param name="run">The run of the command.</param>
/// <param name="things">What is counted beside bytes.</param>
internal sealed class RunDisplay(Invocation run, string things = "files") : IOperationReport
{
    private const int BarCells = 20;
    private static readonly TimeSpan OnTerminal = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AsLines = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly bool _isInJob = !run.Json && !run.Report.Live && run.Surroundings.Environment(CommandJob.AttemptVariable) is { Length: > 0 };
    private bool _isShown;
    private bool _isUnseen;

    public void Warn(string message) => run.Report.Warn(message);

    /// <summary>Something went wrong with a file.</summary>
    public void Issue(FileIssue issue)
    {
        Line(() =>
        {
            if (run.Json) run.Report.JsonLine(issue.ToLine(), RunLinesJson.Default.RunIssueLine);
            else run.Report.Warn($"{NameText.ForPeople(issue.Path)}: {issue.Message}");
        });
    }

    public void Item(RestoreAction done) => Item(done.Kind.ToString().ToLowerInvariant(), done.Path, done.Bytes);

    /// <summary>Lists what is done with one file.</summary>
    public void Item(string action, string path, long bytes) => Line(() =>
    {
        if (run.Json) run.Report.JsonLine(new("action", action, ByteText.ToPrintable(path), bytes), RunLinesJson.Default.RestoreActionLine);
        else run.Report.Line($"{action,-6} {SizeText.Format(bytes),11}  {run.Report.Name(path)}");
    });

    /// <summary>Prints a line, above the one that moves.</summary>
    public void Line(Action print) => OnScreen(() =>
    {
        Clear();
        print();
    });

    /// <summary>A bar of how much is done, with the percentage.</summary>
    public static string Bar(double share) => string.Create(CultureInfo.InvariantCulture, $"[{new string('#', (int)(share * BarCells)).PadRight(BarCells, '.')}] {(int)(share * 100),3}%  ");

    /// <summary>Shows the progress until the work ends.</summary>
    public Task<T> WhileAsync<T>(Func<Task<T>> work, Func<BackupProgress> progress) => WhileAsync(work, run.Report.Live || (run.Json && !run.Report.Quiet) || _isInJob, () => Show(progress()));

    /// <summary>Shows a line on a terminal until the work ends.</summary>
    public Task<T> WhileAsync<T>(Func<Task<T>> work, Func<string> line) => WhileAsync(work, run.Report.Live, () => Write(line()));

    private async Task<T> WhileAsync<T>(Func<Task<T>> begin, bool isShown, Action show)
    {
        if (!isShown) return await begin();
        var work = Task.Run(begin); // It may go far before it waits for anything.
        using (var timer = new PeriodicTimer(run.Report.Live && !run.Json ? OnTerminal : AsLines, run.Surroundings.Time))
        {
            var tick = timer.WaitForNextTickAsync().AsTask();
            while (await Task.WhenAny(tick, work) != work)
            {
                tick = timer.WaitForNextTickAsync().AsTask();
                OnScreen(show);
                if (work.IsCompleted) break;
            }

            OnScreen(Clear);
        }

        return await work;
    }

    // Who looks on may go, with a session that ends or a pipe that is closed; what is being done goes on.
    private void OnScreen(Action show)
    {
        lock (_lock)
        {
            if (_isUnseen) return;
            try
            {
                show();
            }
            catch (OutputClosedException)
            {
                _isUnseen = true;
            }
        }
    }

    private void Show(BackupProgress at)
    {
        var line = at.ToLine();
        if (run.Json)
        {
            run.Report.JsonLine(line, RunLinesJson.Default.RunStatusLine);
            return;
        }

        if (_isInJob)
        {
            run.Report.Out.WriteLine(CommandWorker.ProgressLine(at.BytesDone, at.TotalsAreKnown ? at.TotalBytes : null, at.CurrentPath));
            return;
        }

        var bar = line.PercentDone is { } part ? Bar(part) : "";
        var left = at.Remaining is { } remaining ? string.Create(CultureInfo.InvariantCulture, $", {remaining:h\\:mm\\:ss} left") : "";
        var text = string.Create(CultureInfo.InvariantCulture, $"{bar}{at.FilesDone} {things}, {SizeText.Format(at.BytesDone)}, {SizeText.Format((long)at.BytesPerSecond)}/s{left}");
        var room = run.Report.Width - text.Length - 3;
        if (at.CurrentPath is { } current && room > 10)
        {
            current = NameText.ForPeople(current);
            text += "  " + (current.Length <= room ? current : "…" + current[^(room - 1)..]);
        }

        Write(text);
    }

    private void Write(string text)
    {
        run.Report.Screen.Write("\r" + ControlCharacters.EscapeLine(text) + "\u001b[K");
        run.Report.Out.Flush();
        _isShown = true;
    }

    private void Clear()
    {
        if (!_isShown) return;
        run.Report.Screen.Write("\r\u001b[K");
        _isShown = false;
    }
}
