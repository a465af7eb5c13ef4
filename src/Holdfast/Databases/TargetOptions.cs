using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary>The options that say which point a database is restored to. Each command makes its own.</summary>
internal sealed class TargetOptions
{
    private readonly Option<DateTimeOffset?> _time = new("--target-time")
    {
        Description = "Recover to a time: 2026-11-21 13:05:00 (local time) or 2026-11-21T13:05:00+01:00.", HelpName = "TIME",
        CustomParser = result =>
        {
            if (TimeInput.TryParse(result.Tokens[0].Value, TimeZoneInfo.Local, TimeProvider.System, out var time, out var problem)) return time;
            result.AddError($"--target-time {problem}. {TimeInput.Hint}");
            return null;
        },
    };

    private readonly Option<string?> _place = Arguments.Text("--target-lsn", "Recover to a WAL position (LSN), such as 16/B374D848.", "LSN");
    private readonly Option<ulong?> _transaction = new("--target-xid") { Description = "Recover up to and including a transaction.", HelpName = "XID" };
    private readonly Option<string?> _gtid = Arguments.Text(
        "--target-gtid", "Recover MariaDB or MySQL up to and including a GTID, such as 0-1-42 or UUID:42.", "GTID");
    private readonly Option<bool> _immediate = new("--immediate") { Description = "Recover only to the end of the base backup. The default is the latest state in the vault." };
    private readonly Option<uint?> _timeline = new("--timeline") { Description = "The timeline to follow. Required when timelines have diverged.", HelpName = "N" };
    private readonly Option<string?> _base = Arguments.Text("--base", "The base backup to start from. The default is the newest before the target.", "SNAPSHOT");
    private readonly Option<string?> _until = Arguments.Text("--until-snapshot", "Ignore the backups after this one. Needed when two servers wrote the same timeline.", "SNAPSHOT");
    private readonly Option<string?> _id = Arguments.Text("--id", "The database's system identifier, if several databases share the name.", "ID");
    private readonly Option<string[]> _skipGtids = Arguments.Repeated(
        "--skip-gtid", "Skip a transaction of MariaDB or MySQL. Name one without a GTID as FILE:OFFSET.", "GTID");
    private readonly Option<string[]> _skipTables = Arguments.Repeated(
        "--skip-table", "Skip the changes to a table of MariaDB or MySQL after the base backup.", "DATABASE.TABLE");
    private readonly Option<string[]> _serverOptions = Arguments.Repeated(
        "--server-option", "An option of the MariaDB or MySQL server that replays the log, or timezone=ZONE.",
        "NAME=VALUE");

    private readonly Option<bool> _acceptStatements = new("--accept-statements")
    {
        Description = "Replay MariaDB's or MySQL's log although statements changed rows, whose result can differ.",
    };

    /// <summary>Gets whether the command can replay a binary log.</summary>
    public bool HasReplay { get; init; }

    public T AddTo<T>(T command)
        where T : Command
    {
        command.Add(_time);
        command.Add(_place);
        command.Add(_transaction);
        command.Add(_gtid);
        command.Add(_immediate);
        command.Add(_timeline);
        command.Add(_base);
        command.Add(_until);
        command.Add(_id);
        if (HasReplay) Array.ForEach<Option>([_skipGtids, _skipTables, _serverOptions], command.Add);
        if (HasReplay) command.Add(_acceptStatements);
        return command;
    }

    public Verb AddPointTo(Verb command)
    {
        Array.ForEach<Option>([_time, _place, _transaction, _timeline, _acceptStatements], command.Add);
        return command;
    }

    public DatabaseRewindRequest ReadRewind(Invocation run, string? job) =>
        new(run.Get(_time), run.Get(_place), run.Get(_transaction), run.Get(_timeline), job);

    /// <summary>The chain of the database that is meant. Of a snapshot that cannot be read the person is told: it may have the newest log.</summary>
    /// <param name="isTest">Whether it is only verified, which goes on with an abandoned state.</param>
    public async Task<(IReadOnlyList<DatabaseSnapshot> Chain, IReadOnlyList<string> Unreadable)> ChainAsync(
        Invocation run, VaultRepository vault, string name, CancellationToken cancellationToken, bool isTest = false)
    {
        var wanted = Read(run, name);
        var filter = await SnapshotChoiceOptions.WithClusterAsync(run, new(), !isTest, cancellationToken);
        return await DatabaseRestorePoint.ChainAsync(
            vault, wanted, warning => run.Report.WarnAll([warning]), cancellationToken, filter.Cluster);
    }

    /// <summary>Gets the last snapshot to use.</summary>
    public string? Until(Invocation run) => run.Get(_until);

    /// <summary>Gets the base backup.</summary>
    public string? Base(Invocation run) => run.Get(_base);

    /// <summary>The target.</summary>
    /// <exception cref="UsageException">Two are named.</exception>
    public RecoveryTarget Target(Invocation run) => DatabaseRestorePoint.TargetOf(Read(run, name: ""));

    /// <summary>The options that were given, as typed: a time without a date is another time tomorrow.</summary>
    public IEnumerable<string> AsTyped(Invocation run) =>
        from option in (Option[])[_time, _place, _transaction, _gtid, _immediate, _timeline, _base, _until, _id]
        where run.Has(option)
        select string.Join(' ', [option.Name, .. run.Parsed.GetResult(option)!.Tokens.Select(token => token.Value)]);

    /// <summary>Whether an option ends the recovery before the newest log.</summary>
    public bool HasEnd(Invocation run) =>
        ((Option[])[_time, _place, _transaction, _gtid, _immediate, _until]).Any(run.Has);

    public DatabaseWanted Read(Invocation run, string name) =>
        new(name, run.Get(_id), run.Get(_time), run.Get(_place), run.Get(_transaction), run.Get(_immediate), run.Get(_timeline), Base(run),
            UntilSnapshot: Until(run), Gtid: run.Get(_gtid),
            SkipGtids: Given(run, _skipGtids), SkipTables: Given(run, _skipTables),
            ServerOptions: Given(run, _serverOptions)) { AcceptStatements = AcceptsStatements(run) };

    public bool AcceptsStatements(Invocation run) => run.Has(_acceptStatements) && run.Get(_acceptStatements);

    private static string[]? Given(Invocation run, Option<string[]> option) => run.Has(option) ? run.Get(option) : null;
}
