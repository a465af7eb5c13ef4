using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Patterns;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary>The arguments and options of <c>holdfast sync run</c>.</summary>
internal sealed class SyncRunOptions
{
    public const string AllowMassChange = "--allow-mass-change";
    public const string HumanReadable = "--human-readable";

    private readonly Argument<string> _source = new("SOURCE")
    {
        Description = "The directory whose contents are copied, or a file: a path, or [user@]host:path. Can repeat.",
    };
    private readonly Argument<string> _destination = new("DEST")
    {
        Description = "The directory to update, in the same form. It is created if its parent exists.",
    };
    private readonly Argument<string[]> _morePaths = new("PATH") { Hidden = true };
    private readonly Option<bool> _quiet = Flag("--quiet", "Print only conflicts, warnings and errors.", "-q");
    private readonly Option<bool> _stats = Flag("--stats", "Add totals with rsync's labels to the summary.");
    private readonly Option<bool> _readable = Flag(HumanReadable, "Use units in --stats. Beside -a, -h means this.");
    private readonly Option<bool> _delete = Flag("--delete", "Also delete files that SOURCE does not have.");
    private readonly Option<bool> _twoWay = Flag(
        "--two-way",
        "Send changes and deletions in both directions. A conflict keeps both versions."
    );
    private readonly Option<bool> _newerOnly = Flag("--newer-only", "Skip files that are newer in DEST.", "-u");
    private readonly Option<bool> _watch = Flag("--watch", "Keep running, and sync each change as it happens.");
    private readonly Option<bool> _lock = Flag(
        "--lock",
        "With --two-way --watch: lock a file on one side while it is open for writing on the other."
    );
    private readonly Option<bool> _dryRun = Flag("--dry-run", "List the changes without writing anything.", "-n");
    private readonly Option<bool> _verbose = Flag("--verbose", "List every change.", "-v");
    private readonly Option<bool> _allowMassChange = Flag(
        AllowMassChange,
        "Confirm a mass deletion or overwrite, an empty source, or new owners. With --watch, only at the start."
    );
    private readonly Option<bool> _numericIds = new("--numeric-ids")
    {
        Description = "Copy owners and ACLs as numbers. The default matches accounts by name.",
        Arity = ArgumentArity.Zero,
    };
    private readonly Option<string[]> _excludes = Arguments.Repeated(
        "--exclude",
        "Exclude paths that match a pattern: *.tmp, /cache, **/old. A leading ! includes them again. Beside an option of rsync, such as -a, its rules apply.",
        "PATTERN"
    );
    private readonly Option<string[]> _excludeFiles = Arguments.Repeated(
        "--exclude-file",
        "Read exclude patterns from a file, one per line.",
        "FILE"
    );
    private readonly Option<string[]> _excludesIgnoringCase = Arguments.Repeated(
        "--iexclude",
        "Like --exclude, but ignore case.",
        "PATTERN"
    );
    private readonly Option<string[]> _excludeFilesIgnoringCase = Arguments.Repeated(
        "--iexclude-file",
        "Like --exclude-file, but ignore case.",
        "FILE"
    );
    private readonly Option<long?> _bandwidth = Vaults.ConnectionOptions.Limit(
        "--bwlimit",
        "Bandwidth limit per second: a number of KiB, or a size such as 10M. 0 means none.",
        allowsZero: true
    );
    private readonly Option<int?> _keepDays = new("--keep-days")
    {
        Description = "Days to keep overwritten and deleted files for 'sync undo'. The default is 30; 0 keeps none.",
        HelpName = "DAYS",
    };
    private readonly Option<string?> _keepSize = Arguments.Text(
        "--keep-size",
        "The most space for kept files, such as 50G. The default is a fifth of the file system.",
        "SIZE"
    );
    private readonly Option<long?> _maxDeletions = new("--max-deletions")
    {
        Description = "Hold a run that would delete more files than this. The default is 1000.",
        HelpName = "N",
    };
    private readonly Option<int?> _maxPercent = new("--max-percent")
    {
        Description =
            "Hold a run that would delete or overwrite a larger share of the files. The default is 50. "
            + "With 100, files may also return to earlier versions.",
        HelpName = "N",
    };
    private readonly RsyncOptions _rsync = new();
    private readonly RemoteShellOptions _shell = new();

    public void AddTo(Command command)
    {
        command.Add(_source);
        command.Add(_destination);
        command.Add(_morePaths);
        foreach (
            var option in (Option[])
                [
                    _delete,
                    _twoWay,
                    _newerOnly,
                    _watch,
                    _lock,
                    _dryRun,
                    _verbose,
                    _quiet,
                    _stats,
                    _readable,
                    _allowMassChange,
                    _numericIds,
                    _excludes,
                    _excludeFiles,
                    _excludesIgnoringCase,
                    _excludeFilesIgnoringCase,
                    _bandwidth,
                    _keepDays,
                    _keepSize,
                    _maxDeletions,
                    _maxPercent,
                ]
        )
            command.Add(option);
        _shell.AddTo(command);
        _rsync.AddTo(command);
    }

    /// <exception cref="HoldfastException"><c>usage.*</c>, <c>pattern.*</c> or <c>sync.invalid-location</c>.</exception>
    public SyncRunRequest Read(Invocation run)
    {
        var delete = run.Typed(RsyncFlags.DeleteAfter)?.Option as Option<bool> ?? _delete;
        Refuse(run, _twoWay, delete, "A two-way sync always passes deletions on. Remove --delete.");
        Refuse(run, _twoWay, _newerOnly, "A two-way sync does not compare times. Remove one of them.");
        Refuse(
            run,
            delete,
            _newerOnly,
            "A mirror makes DEST identical to SOURCE. Remove one, or use rsync -u --delete."
        );
        Refuse(run, _watch, _dryRun, "Do the dry run without --watch.");
        if (run.Get(_lock) && !(run.Get(_twoWay) && run.Get(_watch)))
            throw new UsageException("lock", "--lock requires --two-way and --watch.", "Add them, or remove --lock.");
        if (run.Get(_keepDays) is < 0 or > EndpointOptions.MaxKeepVersionsDays)
            throw new UsageException("keep-days", "--keep-days is out of range.", "Use a number from 0 to 36500.");

        string[] typed = [run.Get(_source), run.Get(_destination), .. run.Get(_morePaths)];
        var paths = Array.ConvertAll(typed, SyncLocation.Parse);
        var transfer = _rsync.AreGiven(run) ? ReadTransfer(run, paths[^1], run.Get(delete)) : null;
        return new()
        {
            Transfer = transfer,
            Brake = ReadBrake(run),
            Source = paths[0],
            FurtherSources = paths[1..^1],
            CopiesSourceName = RsyncOptions.FlagsOf(run.Parsed).IsRecursive,
            Destination = paths[^1],
            Rule =
                run.Get(_twoWay) ? SyncRule.MultiWay
                : run.Get(delete) ? SyncRule.Mirror
                : run.Get(_newerOnly) ? SyncRule.NewerOnly
                : SyncRule.Copy,
            Settings = new()
            {
                Excludes = ReadPatterns(run, transfer is null ? run.Get(_excludes) : [], _excludeFiles),
                ExcludesIgnoringCase = ReadPatterns(run, run.Get(_excludesIgnoringCase), _excludeFilesIgnoringCase),
                Selection = transfer?.Selection is { Rules.Count: 0, Files: null } ? null : transfer?.Selection,
                OneFileSystem = _rsync.StaysOnOneFileSystem(run),
                KeepVersionsSize = ReadKeepSize(run),
                KeepVersionsDays = run.Get(_keepDays) ?? EndpointOptions.DefaultKeepVersionsDays,
                Locking = run.Get(_lock),
            },
            Ssh = _shell.Read(run, paths),
            SshArguments = [.. _shell.Given(run)],
            BandwidthLimit = run.Get(_bandwidth) is > 0 and var limit ? limit : null,
            Watch = run.Get(_watch),
            DryRun = run.Get(_dryRun),
            ListChanges = run.Get(_verbose) || _rsync.ShowsProgress(run) || run.Get(_watch) || run.Get(_dryRun),
            ShowStatistics = run.Get(_stats),
            HumanReadable = run.Get(_readable),
            AllowMassChange = run.Get(_allowMassChange),
            NumericIds = run.Get(_numericIds),
        };
    }

    private static Option<bool> Flag(string name, string help, params string[] aliases) =>
        new(name, aliases) { Description = help };

    private static string[] ReadPatterns(Invocation run, string[] patterns, Option<string[]> files)
    {
        string[] all = [.. patterns, .. run.Get(files).SelectMany(ReadFile)];
        _ = new PatternList(all); // Refuses an invalid pattern before anything connects.
        return all;

        // Such a rule would match nothing, and --delete would remove what it protects.
        IReadOnlyList<string> ReadFile(string file)
        {
            var lines = PatternFile.Read(file, run.Report.Warn);
            return lines.FirstOrDefault(FilterRuleList.LooksLikeRule) is { } rule
                ? throw new UsageException(
                    "rsync-rules",
                    $"{file} has the rsync rule '{rule}', which {files.Name} does not understand.",
                    $"Use --exclude-from {file}, or --filter 'merge {file}'. For a name that starts so, put a backslash before it."
                )
                : lines;
        }
    }

    private TransferRules ReadTransfer(Invocation run, SyncLocation destination, bool deletes)
    {
        var transfer = _rsync.Read(run, _excludes, destination);
        if (run.Get(_twoWay) && _rsync.FindOneWayOption(run, transfer) is { } option)
            throw new UsageException(
                "conflicting-options",
                $"--two-way and {option} cannot be combined.",
                "Remove one of them."
            );
        if (deletes && transfer.Selection.Files is not null)
            throw new UsageException(
                "conflicting-options",
                "--delete and --files-from cannot be combined.",
                "Select with --include, or remove --delete."
            );
        return transfer;
    }

    private BrakeOptions ReadBrake(Invocation run)
    {
        if (run.Get(_maxDeletions) is < 1)
            throw new UsageException("max-deletions", "--max-deletions is out of range.", "Use a number from 1 on.");
        if (run.Get(_maxPercent) is < 1 or > 100)
            throw new UsageException("max-percent", "--max-percent is out of range.", "Use a number from 1 to 100.");
        var usual = new BrakeOptions();
        var countsAll = run.Has(_maxDeletions) || run.Has(_maxPercent) || run.Get(_keepDays) == 0;
        return usual with
        {
            Enabled = run.Get(_watch) || !run.Get(_allowMassChange),
            MaxDeletions = run.Get(_maxDeletions) ?? usual.MaxDeletions,
            MaxPercent = run.Get(_maxPercent) ?? usual.MaxPercent,
            UndoSpace = countsAll ? 0 : ReadKeepSize(run) ?? long.MaxValue,
        };
    }

    private long? ReadKeepSize(Invocation run) =>
        run.Get(_keepSize) is not { } text ? null
        : ByteSize.TryParse(text, out var bytes) && bytes >= 1 << 20 ? bytes
        : throw new UsageException(
            "keep-size",
            $"--keep-size {text} is not a size of at least 1M.",
            "Use a size such as 50G."
        );

    private static void Refuse(Invocation run, Option<bool> first, Option<bool> second, string hint)
    {
        if (run.Get(first) && run.Get(second))
            throw new UsageException(
                "conflicting-options",
                $"{first.Name} and {second.Name} cannot be combined.",
                hint
            );
    }
}
