using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.CompilerServices;
using Holdfast.Cli.Output;
using Holdfast.Cli.Tracing;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Logs;

namespace Holdfast.Cli.CommandLine;

/// <summary>One run of one command: what was typed, where output goes, and the agent.</summary>
internal sealed class Invocation(ParseResult parsed, Surroundings surroundings) : IDisposable
{
    // System.CommandLine hands an action only the parse result; this finds the rest of the run from it.
    private static readonly ConditionalWeakTable<ParseResult, Invocation> Runs = [];

    private NodeApiClient? _agent;
    private CommandTrace? _trace;

    public ParseResult Parsed { get; } = parsed;

    public Surroundings Surroundings { get; } = surroundings;

    public bool Json => Parsed.GetValue(GlobalOptions.Json);

    public bool IsDryRun => Typed(DryRun.OptionName)?.GetValueOrDefault<bool>() == true;

    public AgentSocket Socket => AgentSocket.Find(Parsed.GetValue(GlobalOptions.RunDirectory), Surroundings.Environment);

    public NodeApiClient Agent => _agent ??= AskAgent();

    /// <summary>Gets the writer of a command's result.</summary>
    public Report Report => field ??= new Report(Surroundings, Json) { Quiet = VerbosityOptions.IsQuiet(this), Verbosity = VerbosityOptions.Level(this) };

    public static Invocation Begin(ParseResult parsed, Surroundings surroundings)
    {
        var run = new Invocation(parsed, surroundings);
        Runs.Add(parsed, run);
        return run;
    }

    public static Invocation Current(ParseResult parsed) => Runs.TryGetValue(parsed, out var run) ? run : throw new InvalidOperationException("No run was begun for this command line.");

    public T Get<T>(Option<T> option) => Parsed.GetValue(option)!;

    public TimeSpan Get(DurationOption option) => Parsed.GetValue(option) ?? option.Otherwise;

    public T Get<T>(Argument<T> argument) => Parsed.GetValue(argument)!;

    public DateTimeOffset? GetTime(Option<string?> option) =>
        LogTimes.Parse(option.Name, Get(option), TimeZoneInfo.Local, Surroundings.Time);

    public bool Has(Option option) => Parsed.GetResult(option) is { Implicit: false };

    /// <summary>The option of that name, if the command has one and it was typed.</summary>
    public OptionResult? Typed(string name) =>
        ArgumentOrder.Find(Parsed.CommandResult.Command, name) is { } option && Has(option) ? Parsed.GetResult(option) : null;

    /// <summary>The value of an environment variable; null if it is empty or not set.</summary>
    public string? Variable(string? name) => name is not null && Surroundings.Environment(name) is { Length: > 0 } value ? value : null;

    /// <summary>
    /// Asks for a document and shows it. With <c>--json</c> it is printed as the agent wrote it: the node API's form is the stable one,
    /// and to take it apart and build it again would double the time that such a command takes.
    /// </summary>
    /// <param name="draw">Shows it to a person.</param>
    public Task ShowAsync<T>(Contract<T> call, Action<T> draw, CancellationToken cancellationToken) =>
        ShowAsync(call, value =>
        {
            draw(value);
            return Task.CompletedTask;
        }, cancellationToken);

    /// <summary>Shows the newest rows of a list, without those before <paramref name="since"/>.</summary>
    public async Task ShowSinceAsync<T>(Contract<IReadOnlyList<T>> call, int limit, DateTimeOffset? since,
        Func<T, DateTimeOffset> timeOf, Action<IReadOnlyList<T>> draw, CancellationToken stop)
    {
        if (since is null)
        {
            await ShowAsync(call, draw, stop);
            return;
        }

        IReadOnlyList<T> rows = [.. (await Agent.CallAsync(call, stop)).Where(row => timeOf(row) >= since)];
        Report.Result(rows, draw);
        if (rows.Count >= limit) Report.Warn($"Only the newest {limit} entries are shown. See --limit.");
    }

    /// <summary>Shows a document that is drawn with what else has to be asked for.</summary>
    public async Task ShowAsync<T>(Contract<T> call, Func<T, Task> drawAsync, CancellationToken cancellationToken)
    {
        if (Json) Report.JsonText(await Agent.GetTextAsync(call, cancellationToken));
        else await drawAsync(await Agent.CallAsync(call, cancellationToken));
    }

    public void Dispose()
    {
        _agent?.Dispose();
        _trace?.Dispose();
    }

    private NodeApiClient AskAgent()
    {
        _trace = CommandTrace.Begin(Parsed, Surroundings.Environment);
        return new NodeApiClient(Socket, Surroundings.Time);
    }
}
