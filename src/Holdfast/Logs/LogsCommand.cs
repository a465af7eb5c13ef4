using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Logs;

namespace Holdfast.Cli.Logs;

/// <summary><c>holdfast logs</c></summary>
internal sealed class LogsCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly Argument<string?> _role = new("ROLE")
    {
        Description = "The role, job, sync or policy. If a role has the same name as a policy, use policy/NAME.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _node = Arguments.Text(
        "--node",
        "Show this node's own log, or with ROLE only the lines from this node.",
        "NODE"
    );
    private readonly Option<bool> _follow = new("--follow", "-f")
    {
        Description = "Keep showing new lines until Ctrl-C.",
    };
    private readonly Option<string?> _since = Arguments.Since();
    private readonly Option<string?> _until = Arguments.Text("--until", "Latest time, in the same forms.", "TIME");
    private readonly Option<int?> _limit = new("--limit", "-n")
    {
        Description = "Number of newest lines, up to 5000. The default is 200, or 5000 with --since or --run.",
        HelpName = "COUNT",
    };
    private readonly Option<string?> _source = Arguments.Text(
        "--source",
        "Show only this source, such as a resource or events.",
        "NAME"
    );
    private readonly Option<string?> _run = Arguments.Text("--run", "Show only the output of this job run.", "RUN");

    public static Verb Create() => new LogsCommand().CreateVerb();

    private Verb CreateVerb() =>
        new Verb(
            "logs",
            "Show the log of a role, job, policy or node. Lines from all nodes are merged in time order, and secrets are masked.",
            "holdfast logs web",
            "holdfast logs nightly --since 12h",
            "holdfast logs --node b --follow"
        )
        {
            _role,
            _node,
            _follow,
            _since,
            _until,
            _limit,
            _source,
            _run,
        }.Does(RunAsync);

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var limit = run.Get(_limit) ?? (run.Has(_since) || run.Has(_run) ? LogApi.MaxLines : LogApi.DefaultLines);
        if (limit is < 0 or > LogApi.MaxLines)
            throw new UsageException("invalid", $"--limit must be a number from 0 to {LogApi.MaxLines}.");
        if (run.Get(_follow) && run.Has(_until))
            throw new UsageException("invalid", "--follow cannot be combined with --until.");
        var (reader, page) = await OpenAsync(run, limit, cancellationToken);
        if (run.Get(_follow))
        {
            await FollowAsync(run, reader, page, cancellationToken);
            return;
        }

        if (page is { Lines: [], Missing: [var gap] } && run.Has(_node))
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "logs.unavailable",
                gap.Reason,
                "The files are in /var/lib/holdfast/log on that node."
            );
        run.Report.Result(page, _ =>
        {
            foreach (var line in page.Lines)
                run.Report.Line(line.ToString());
            if (page is { Lines: [], Truncated: false })
                run.Report.Info("No matching log lines.");
            if (page.Truncated && !run.Has(_limit))
                run.Report.Warn(
                    $"Only the newest {page.Lines.Count} lines are shown. See earlier ones with --limit or --until."
                );
            run.Report.WarnAll(page.Missing.Select(missing => missing.Reason));
        });
    }

    private async Task<(LogReader, LogPage)> OpenAsync(Invocation run, int limit, CancellationToken stop)
    {
        var name = run.Get(_role);
        if (name?.Split('/') is ["policy", var policy])
            return await ReadAsync(
                await LogReader.OfPolicyAsync(run.Agent, policy, CallOf, stop)
                    ?? throw new HoldfastException(ErrorKind.NotFound, "policy.not-found", $"No job belongs to {name}.")
            );
        try
        {
            return await ReadAsync(new(run.Agent, CallOf(name)));
        }
        catch (HoldfastException error) when (error.Code == "role.not-found")
        {
            if (await LogReader.OfPolicyAsync(run.Agent, name!, CallOf, stop) is not { } jobs)
                throw;
            return await ReadAsync(jobs);
        }

        async Task<(LogReader, LogPage)> ReadAsync(LogReader reader) => (reader, await reader.ReadAsync(limit, stop));

        Contract<LogPage> CallOf(string? role) =>
            Subject(run, role)
                .With("source", run.Get(_source))
                .With("since", run.GetTime(_since)?.ToString("O"))
                .With("until", run.GetTime(_until)?.ToString("O"));
    }

    private Contract<LogPage> Subject(Invocation run, string? name) =>
        (name, run.Get(_node)) switch
        {
            ({ Length: > 0 } role, var node) => LogApi.OfRole.At(role).With("node", node).With("run", run.Get(_run)),
            (null, { Length: > 0 } node) when !run.Has(_run) => LogApi.OfNode.At(node),
            _ => throw new UsageException(
                "argument-missing",
                run.Has(_run) ? "--run needs the name of a job." : "'holdfast logs' needs a role, a job or --node.",
                "For example: holdfast logs web."
            ),
        };

    /// <summary>Polls with the cursor, so that a restart of any agent loses and repeats nothing.</summary>
    private static async Task FollowAsync(
        Invocation run,
        LogReader reader,
        LogPage page,
        CancellationToken cancellationToken
    )
    {
        var report = run.Report;
        HashSet<string> reported = [];
        while (true)
        {
            foreach (var line in page.Lines)
                report.Result(line, _ => report.Line(line.ToString()));
            report.Out.Flush();
            report.WarnAll(page.Missing.Where(gap => !reported.Contains(gap.Node)).Select(gap => gap.Reason));
            reported = [.. page.Missing.Select(gap => gap.Node)];

            await Task.Delay(PollInterval, run.Surroundings.Time, cancellationToken);
            try
            {
                page = await reader.ReadAsync(LogApi.MaxLines, cancellationToken);
                if (page.Truncated)
                    report.Warn("Some lines were skipped, because they were written faster than they can be followed.");
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
            {
                page = page with { Lines = [], Missing = [new("", $"{error.Message} Retrying.")] };
            }
        }
    }
}
