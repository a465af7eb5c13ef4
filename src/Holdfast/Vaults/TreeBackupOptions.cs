using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Disks;
using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Hooks;
using Holdfast.Protection.Sources;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>The options of <c>holdfast backup</c>, named as restic names them.</summary>
internal sealed class TreeBackupOptions
{
    // In memory: a boot thaws everything, and its notes must not outlive that.
    internal const string FreezeFolder = "/run/holdfast/frozen";

    private readonly Argument<string[]> _paths = new("PATH") { Description = "Files and directories to back up.", Arity = ArgumentArity.ZeroOrMore };
    private readonly SourceListOptions _lists = new();
    private readonly Option<string[]> _excludes = Arguments.Repeated("--exclude", "Exclude paths that match a pattern: *.tmp, /srv/*/cache, /srv/**/old. A leading ! includes them again.", "PATTERN");
    private readonly Option<string[]> _excludesIgnoringCase = Arguments.Repeated("--iexclude", "Like --exclude, but ignore case.", "PATTERN");
    private readonly Option<string[]> _excludeFiles = Arguments.Repeated("--exclude-file", "Read exclude patterns from a file, one per line.", "FILE");
    private readonly Option<string[]> _excludeFilesIgnoringCase = Arguments.Repeated("--iexclude-file", "Like --exclude-file, but ignore case.", "FILE");
    private readonly Option<string[]> _ifPresent = Arguments.Repeated("--exclude-if-present", "Exclude the other contents of directories that contain this file, optionally with this header.", "NAME[:HEADER]");
    private readonly Option<bool> _caches = new("--exclude-caches") { Description = "Exclude directories marked with a CACHEDIR.TAG file." };
    private readonly Option<string?> _largerThan = Arguments.Text("--exclude-larger-than", "Exclude files larger than this size (k, M, G, T).", "SIZE");
    private readonly Option<string?> _image = Arguments.Text("--image", "Back up a block device or image file. For image files on XFS or btrfs, later backups read only changed blocks.", "DEVICE|FILE");
    private readonly Option<bool> _machine = new("--machine") { Description = "Back up this whole machine: its local volumes, disk layout and network settings, without shared disks. Needs root." };
    private readonly Option<string?> _volume = Arguments.Text("--volume", "With --image: the ID that links the volume's backups. Default: its file system UUID, or host and path.", "ID");
    private readonly Option<bool> _freeze = new("--freeze") { Description = "With --image: freeze the mounted file system while reading it. Writes block for up to 30 seconds." };
    private readonly ImageFormatOptions _format = new("With --image: ", "what its extension says, or raw");
    private readonly Option<string[]> _backingFiles = Arguments.Repeated("--backing-file", "With --image: a backing file of the image, nearest first. Default: those that a running qemu has open.", "FILE");
    private readonly Option<bool> _oneFileSystem = new("--one-file-system", "-x") { Description = "Do not cross file system boundaries." };
    private readonly Option<bool> _standardInput = new("--stdin") { Description = "Back up standard input as one file." };
    private readonly Option<bool> _fromCommand = new("--stdin-from-command") { Description = "Run the command given after -- and back up its output as one file. If it fails, no snapshot is saved." };
    private readonly Option<bool> _allowEmpty = new("--allow-empty") { Description = "Accept a source that is empty, fully excluded or only a symlink, and empty input." };
    private readonly Option<bool> _acceptChange = new("--accept-change")
    {
        Description = "Accept a change that looks like encryption, or data that dropped out. "
            + "Retention then no longer keeps the state before it.",
    };
    private readonly Option<string?> _minSize = Arguments.Text(
        "--min-size", "Treat standard input or command output below this size as incomplete (k, M, G, T).", "SIZE");
    private readonly Option<string> _standardInputName = new("--stdin-filename") { Description = "The file name for standard input or command output.", HelpName = "NAME", DefaultValueFactory = _ => "stdin" };
    private readonly Option<string[]> _tags = Arguments.List("--tag", "Tags for the snapshot.", "TAG,TAG");
    private readonly Option<string?> _host = Arguments.Text("--host", "The host name to record.", "HOST");
    private readonly Option<string?> _time = Arguments.Text("--time", "The time to record, such as '2012-11-01 22:08:41'.", "TIME");
    private readonly Option<string?> _parent = Arguments.Text("--parent", "The snapshot to compare with. Default: the latest with the same host and paths, or the same volume.", "SNAPSHOT");
    private readonly Option<bool> _force = new("--force", "-f") { Description = "Read all data, even if it appears unchanged." };
    private readonly Option<bool> _withAccessTime = new("--with-atime") { Description = "Save access times." };
    private readonly Option<bool> _ignoreInode = new("--ignore-inode") { Description = "Ignore the inode number and ctime when detecting changes." };
    private readonly Option<bool> _ignoreChangeTime = new("--ignore-ctime") { Description = "Ignore ctime when detecting changes." };
    private readonly Option<bool> _dryRun = new("--dry-run", "-n") { Description = "Show what would be done without writing anything." };
    private readonly Option<bool> _skipIfUnchanged = new("--skip-if-unchanged") { Description = "Save no snapshot if nothing changed since the parent snapshot." };
    private readonly Option<bool> _noScan = new("--no-scan") { Description = "Do not count the files first. The progress then has no total." };
    private readonly Option<int?> _readers = new("--read-concurrency") { Description = "The number of files to read in parallel.", HelpName = "N" };
    private readonly Option<string?> _before = Arguments.Text("--pre-command", "A shell command to run first. If it fails, nothing is backed up.", "COMMAND");
    private readonly Option<string?> _after = Arguments.Text("--post-command", "A shell command to run afterwards, with $HOLDFAST_RESULT set to ok or failed.", "COMMAND");

    public void AddTo(Command command)
    {
        _excludes.Aliases.Add("-e");
        _host.Aliases.Add("-H");
        command.Add(_paths);
        foreach (var option in _lists.All) command.Add(option);
        foreach (var option in (Option[])[_excludes, _excludesIgnoringCase, _excludeFiles, _excludeFilesIgnoringCase, _ifPresent, _caches, _largerThan, _oneFileSystem, _machine, _image, .. _format.All, _backingFiles, _volume, _freeze, _standardInput,
            _fromCommand, _standardInputName, _minSize,
            _acceptChange,
            _allowEmpty, _tags, _host, _time, _parent, _force, _withAccessTime, _ignoreInode, _ignoreChangeTime,
            _dryRun, _skipIfUnchanged, _noScan, _readers, _before, _after]) command.Add(option);
    }

    /// <summary>Whether a volume is to be backed up, and not files.</summary>
    public bool IsImage(Invocation run) => run.Has(_image);

    /// <summary>Whether the whole machine is to be backed up.</summary>
    public bool IsMachine(Invocation run) => run.Get(_machine);

    /// <summary>What was asked for with <c>--image</c>.</summary>
    /// <exception cref="HoldfastException"><c>usage.*</c>.</exception>
    public VolumeSnapshotRequest ReadImage(Invocation run, Action<string> onWarning)
    {
        if (run.Get(_paths).Length > 0) throw new UsageException("paths-and-image", "Paths and --image cannot be combined.", "Run two separate backups.");
        foreach (var option in (Option[])[.. _lists.All, _excludes, _excludesIgnoringCase, _excludeFiles, _excludeFilesIgnoringCase, _ifPresent, _caches, _largerThan, _oneFileSystem, _machine, _standardInput,
            _fromCommand, _standardInputName, _minSize, _allowEmpty, _acceptChange,
            _withAccessTime, _ignoreInode, _ignoreChangeTime, _dryRun, _skipIfUnchanged, _noScan, _readers])
        {
            if (run.Has(option)) throw new UsageException("image-option", $"{option.Name} cannot be used with --image.", $"Remove the option.");
        }

        return new()
        {
            Path = Utf8Values.RequireUtf8(run.Get(_image)!, "--image"),
            Volume = run.Get(_volume),
            Format = _format.Read(run).Format,
            SectorSize = _format.Read(run).SectorSize,
            BackingFiles = Array.ConvertAll(run.Get(_backingFiles), path => path.Length > 0 ? Utf8Values.RequireUtf8(path, _backingFiles.Name) : throw new UsageException("invalid", "--backing-file cannot be empty.")),
            Host = HostOf(run),
            Tags = run.Get(_tags),
            Time = TimeOf(run),
            Parent = run.Get(_parent),
            ReadAll = run.Get(_force),
            FreezeNotes = run.Get(_freeze) ? new FreezeNotes(FreezeFolder) : null,
            OnWarning = onWarning,
        };
    }

    /// <summary>What was asked for.</summary>
    /// <exception cref="HoldfastException"><c>usage.*</c>, <c>pattern.*</c>.</exception>
    public FileBackupRequest Read(
        Invocation run, Action<FileIssue> onIssue, Action<string> onWarning, CancellationToken cancellationToken)
    {
        var command = run.Get(_fromCommand) ? Array.ConvertAll(run.Get(_paths), word => Utf8Values.RequireUtf8(word, _fromCommand.Name)) : null;
        if (command is []) throw new UsageException("argument-missing", "--stdin-from-command needs a command.", "For example: --stdin-from-command -- pg_dump shop");
        var named = command is null ? run.Get(_paths) : [];
        if (IsMachine(run)) CheckMachine(run);
        var hasSources = named.Length > 0 || _lists.AreIn(run) || IsMachine(run);
        var isStream = run.Get(_standardInput) || command is not null;
        foreach (var option in (Option[])[_volume, _freeze, _backingFiles, .. _format.All])
        {
            if (run.Has(option)) throw new UsageException("image-missing", $"{option.Name} requires --image.", "Name the volume with --image.");
        }

        if (!isStream && run.Get(_minSize) is not null)
            throw new UsageException("argument-missing", "--min-size needs --stdin or --stdin-from-command.");
        if (isStream == hasSources) throw new UsageException(isStream ? "paths-and-stdin" : "paths-missing", isStream ? "Paths and file lists cannot be combined with --stdin or --stdin-from-command." : "No source was given.", "Name paths, or use --files-from, --stdin or --image.");
        var paths = IsMachine(run) ? [] : _lists.Read(run, named, onWarning);
        var exclusions = new Contracts.Jobs.BackupExclusions
        {
            IgnoringCase = run.Get(_excludesIgnoringCase),
            Files = run.Get(_excludeFiles),
            FilesIgnoringCase = run.Get(_excludeFilesIgnoringCase),
            IfPresent = run.Get(_ifPresent),
            Caches = run.Get(_caches),
            LargerThan = run.Get(_largerThan),
        };
        var filter = Workers.Jobs.ExclusionFilter.Create(run.Get(_excludes), exclusions, onWarning);
        var trees = new BackupRequest
        {
            Sources = [.. paths.Select(path => new BackupSource(path))],
            Filter = filter with { OneFileSystem = run.Get(_oneFileSystem) },
            WithAccessTime = run.Get(_withAccessTime),
            IgnoreInode = run.Get(_ignoreInode),
            IgnoreChangeTime = run.Get(_ignoreChangeTime),
            OnIssue = onIssue,
            CountTotals = !run.Get(_noScan) && !run.Report.Quiet && (run.Report.Live || run.Json),
        };
        if (run.Get(_skipIfUnchanged) && (isStream || run.Get(_force))) onWarning("--skip-if-unchanged has no effect with --force or standard input, because there is no parent snapshot.");
        if ((run.Get(_readers) ?? ResticDefaults.ReadConcurrency(run)) is { } readers) trees = trees with { Readers = Math.Clamp(readers, 1, 64) };
        return new()
        {
            Trees = trees,
            Host = HostOf(run),
            Tags = run.Get(_tags),
            Excludes = [.. filter.Excludes.Texts],
            Time = TimeOf(run),
            Parent = run.Get(_parent),
            Force = run.Get(_force),
            DryRun = run.Get(_dryRun),
            SkipIfUnchanged = run.Get(_skipIfUnchanged),
            AllowEmpty = run.Get(_allowEmpty),
            DetectsSuspectChange = true,
            AcceptsChange = run.Get(_acceptChange),
            Stream = command is not null ? new CommandOutputStream(command, cancellationToken) : isStream ? run.Surroundings.OpenInput() : null,
            MinimumStreamBytes = run.Get(_minSize) is { } minimum ? SizeText.Parse(minimum) : null,
            StreamName = run.Get(_standardInputName),
        };
    }

    private void CheckMachine(Invocation run)
    {
        if (run.Get(_paths).Length > 0) throw new UsageException("paths-and-machine", "Paths and --machine cannot be combined.", "A machine backup includes every local volume. Use --exclude to leave something out.");
        foreach (var option in (Option[])[.. _lists.All, _oneFileSystem, _standardInput, _fromCommand, _standardInputName, _skipIfUnchanged])
        {
            if (run.Has(option)) throw new UsageException("machine-option", $"{option.Name} cannot be used with --machine.", "Remove the option.");
        }
    }

    private string HostOf(Invocation run) =>
        ByteText.ToRecorded((run.Get(_host) ?? ResticDefaults.Host(run)) is { Length: > 0 } host ? host : HostName.Current);

    public BackupHooks ReadHooks(Invocation run) => new(run.Get(_before), run.Get(_after));

    private DateTimeOffset? TimeOf(Invocation run) => run.Get(_time) is { } time ? ParseTime(time) : null;

    private static DateTimeOffset ParseTime(string text) =>
        TimeInput.TryParse(text, TimeZoneInfo.Local, TimeProvider.System, out var time, out var problem)
            ? time : throw new UsageException("time", $"--time {problem}.", TimeInput.Hint);
}
