using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The options with which commands choose snapshots, named as restic names them. Each command makes its own: a symbol belongs to one command.</summary>
internal sealed class SnapshotChoiceOptions
{
    private readonly Option<string[]> _hosts = Arguments.Repeated("--host", "Only snapshots of this host.", "HOST");
    private readonly Option<string[]> _paths = Arguments.Repeated("--path", "Only snapshots that have this path.", "PATH");
    private readonly Option<string[]> _tags = Arguments.Repeated("--tag", "Only snapshots that have all these tags.", "TAG,TAG");
    private readonly Option<string[]> _volumes = Arguments.Repeated("--volume", "Only snapshots of this volume.", "ID");

    public SnapshotChoiceOptions() => _hosts.Aliases.Add("-H");

    /// <summary>Adds them to a command, and returns it.</summary>
    public Verb AddTo(Verb command)
    {
        command.Add(_hosts);
        command.Add(_paths);
        command.Add(_tags);
        command.Add(_volumes);
        return command;
    }

    /// <summary>What was asked for.</summary>
    public SnapshotFilter Read(Invocation run, bool trash = false) => SnapshotSelection.Any(run.Surroundings.Time) with
    {
        Hosts = [.. (!run.Has(_hosts) && ResticDefaults.Host(run) is { } host ? [host] : run.Get(_hosts)).Select(ByteText.ToRecorded)],
        Paths = [.. run.Get(_paths).Select(ByteText.ToRecorded)],
        TagLists = [.. run.Get(_tags).Select(ByteText.ToRecorded).Select(SnapshotFilter.TagList)],
        Volumes = run.Get(_volumes),
        Trash = trash,
    };

    /// <summary>What was asked for, with what this node's cluster knows of <c>latest</c>.</summary>
    public Task<SnapshotFilter> ReadAsync(
        Invocation run, IEnumerable<string> names, CancellationToken cancellationToken, bool trash = false) =>
        WithClusterAsync(run, Read(run, trash), names.Any(name => SnapshotChoice.Parse(name).IsLatest),
            cancellationToken);

    public static Task<SnapshotFilter> WithClusterAsync(
        Invocation run, SnapshotFilter filter, bool isNeeded, CancellationToken cancellationToken) =>
        filter.WithClusterAsync(
            isNeeded && RegisteredVaults.HasAgent(run) ? run.Socket : null, run.Surroundings.Time, cancellationToken);

    /// <summary>The argument of commands that take several.</summary>
    public static Argument<string[]> Several() => new("SNAPSHOT") { Description = "A snapshot ID or ID prefix, or latest.", Arity = ArgumentArity.ZeroOrMore };

    /// <summary>The argument of commands that take one.</summary>
    public static Argument<string> One(string name = "SNAPSHOT") => new(name) { Description = "A snapshot ID or ID prefix, or latest. Append :DIR to select one directory, as in latest:/srv/shop." };

    /// <summary>The snapshots that are named, or without names those that the options choose.</summary>
    public async Task<IReadOnlyList<Snapshot>> ChooseAsync(
        Invocation run, IReadOnlyList<Snapshot> all, string[] names, CancellationToken cancellationToken,
        bool trash = false) =>
        SnapshotSelection.Choose(all, names, await ReadAsync(run, names, cancellationToken, trash), run.Report.Warn);
}
