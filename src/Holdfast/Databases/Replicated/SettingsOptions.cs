using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary>The options that <c>database create</c> and <c>database set</c> share.</summary>
internal sealed class SettingsOptions
{
    private readonly Option<string?> _replication = Arguments.Text(
        "--replication",
        "synchronous (the default) or asynchronous.",
        "MODE"
    );
    private readonly Option<string?> _onStandbyLoss = Arguments.Text(
        "--on-standby-loss",
        "What commits do when no standby is left: block (the default) or continue. Required with two members.",
        "ACTION"
    );
    private readonly Option<int?> _synchronousStandbys = new("--synchronous-standbys")
    {
        Description = "How many standbys confirm each commit. The default is 1.",
        HelpName = "COUNT",
    };
    private readonly Option<string?> _maxLag = Arguments.Text(
        "--max-lag",
        "The most lag that a standby may have for a switchover or an asynchronous failover. The default is 16MiB.",
        "SIZE"
    );
    private readonly Option<string?> _maxSlotWal = Arguments.Text(
        "--max-slot-wal",
        "The most WAL kept for an absent standby. The default is 4GiB.",
        "SIZE"
    );
    private readonly Option<string?> _retention = Arguments.Text(
        "--diverged-wal-retention",
        "How long each member keeps diverged WAL before it deletes it: at least 1h, or forever (the default).",
        "DURATION"
    );
    private readonly Option<string?> _writeTimeout = Arguments.Text(
        "--write-timeout",
        "How long the primary may complete no write before it counts as stalled. The default is 30s.",
        "DURATION"
    );
    private readonly Option<string?> _neverPromote = Arguments.Text(
        "--never-promote",
        "The members that only a forced promotion makes the primary, separated by commas; '' for none.",
        "NODES"
    );
    private readonly Option<string?> _neverSynchronous = Arguments.Text(
        "--never-synchronous",
        "The members that commits never wait for, separated by commas; '' for none.",
        "NODES"
    );
    private readonly Option<string?> _applyDelay = Arguments.Text(
        "--apply-delay",
        "The delayed standbys with their delays, separated by commas, such as c=1h; '' for none.",
        "NODE=DURATION"
    );
    private readonly Option<int?> _healthPort = new("--health-port")
    {
        Description = "The port of the HTTP health endpoints for load balancers; 0 for none.",
        HelpName = "PORT",
    };
    private readonly Option<string?> _bin = Arguments.Text(
        "--bin",
        "The directory of PostgreSQL's programs. The default is the data's version, or else the newest.",
        "DIR"
    );
    private readonly Option<string?> _cloneFrom = Arguments.Text(
        "--clone-from",
        "Where standbys are cloned from: primary (the default) or vault.",
        "SOURCE"
    );
    private readonly Option<string[]> _parameters = Arguments.Repeated(
        "--parameter",
        "A server parameter for all members.",
        "NAME=VALUE"
    );
    private readonly Option<string[]> _pgHba = Arguments.Repeated(
        "--pg-hba",
        "A line of pg_hba.conf. The given lines replace the default and any given earlier.",
        "LINE"
    );

    private Option[] All =>
        [
            _replication,
            _onStandbyLoss,
            _synchronousStandbys,
            _maxLag,
            _maxSlotWal,
            _retention,
            _writeTimeout,
            _neverPromote,
            _neverSynchronous,
            _applyDelay,
            _healthPort,
            _bin,
            _cloneFrom,
            _parameters,
            _pgHba,
        ];

    public static Argument<string> Name() => new("NAME") { Description = "The replicated database." };

    public Verb AddTo(Verb verb)
    {
        Array.ForEach(All, verb.Add);
        return verb;
    }

    public bool HasAny(Invocation run) => All.Any(run.Has);

    public DatabaseSettings Read(Invocation run) =>
        new(
            Choice<ReplicationMode>(run, _replication),
            Choice<StandbyLossPolicy>(run, _onStandbyLoss),
            run.Get(_synchronousStandbys),
            run.Get(_maxLag),
            run.Get(_maxSlotWal),
            run.Get(_healthPort),
            run.Get(_bin),
            run.Get(_cloneFrom),
            ParsePairs(_parameters, run.Get(_parameters)),
            run.Has(_pgHba) ? run.Get(_pgHba) : null,
            run.Get(_retention),
            run.Get(_writeTimeout),
            Split(run.Get(_neverPromote)),
            Split(run.Get(_neverSynchronous)),
            Split(run.Get(_applyDelay)) is { } delays ? ParsePairs(_applyDelay, delays) : null
        );

    private static string[]? Split(string? list) =>
        list?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static Dictionary<string, string> ParsePairs(Option option, string[] assignments)
    {
        Dictionary<string, string> parameters = new(StringComparer.OrdinalIgnoreCase);
        foreach (var assignment in assignments)
        {
            if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } name, var value])
                throw new UsageException("parameter", $"{option.Name} '{assignment}' is not {option.HelpName}.");
            if (!parameters.TryAdd(name, value))
                throw new UsageException("parameter", $"{option.Name} sets {name} more than once.");
        }

        return parameters;
    }

    private static T? Choice<T>(Invocation run, Option<string?> option)
        where T : struct, Enum
    {
        if (run.Get(option) is not { } text)
            return null;

        var choices = Enum.GetValues<T>().ToDictionary(Phrases.Word);
        return choices.TryGetValue(text, out var value)
            ? value
            : throw new UsageException(
                "choice",
                $"{option.Name} is '{text}'; it must be {string.Join(" or ", choices.Keys)}."
            );
    }
}
