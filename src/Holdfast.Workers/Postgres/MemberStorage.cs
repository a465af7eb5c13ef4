using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Databases.Postgres;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Workers.Postgres;

/// <summary>A member's data directory, its marker, and the directory beside it that no rewind touches.</summary>
internal sealed class MemberStorage(MemberRequest request) : IDisposable
{
    public const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode PrivateDirectory = PrivateFile | UnixFileMode.UserExecute;

    private SafeFileHandle? _lock;

    public string Data => request.Data;

    public string Side => Data + MemberRequest.SideSuffix;

    public string Staging => PathOf(MemberFiles.Staging);

    public string Wal => PathOf("pg_wal");

    /// <summary>Gets what the step changed, for the event log.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Gets the marker if it is this member's.</summary>
    public MemberMarker? Marker
    {
        get
        {
            // pg_rewind overwrites the marker with the source's, so the one beside the directory counts meanwhile.
            if (
                Own(RewindMarker) is { } rewind
                && File.Exists(MarkerPath)
                && IsSameRoleOrTorn(MemberMarker.Read(MarkerPath))
            )
                return rewind;
            return Own(MarkerPath);
        }
    }

    public DataDirectoryState State =>
        Marker switch
        {
            { CopyId: not null } => DataDirectoryState.Ready,
            { Step: not DirectoryStep.Adopt } => DataDirectoryState.Interrupted,
            null when !Entries(Data).Any(path => path != MarkerPath + ".new") => DataDirectoryState.Empty,
            _ => DataDirectoryState.Foreign,
        };

    private string MarkerPath => PathOf(MemberFiles.Marker);

    private string RewindMarker => Path.Combine(Side, "rewind.json");

    public static string[] Entries(string directory)
    {
        try
        {
            return Directory.GetFileSystemEntries(directory);
        }
        catch (DirectoryNotFoundException) when (!File.Exists(directory))
        {
            return [];
        }
    }

    /// <summary>Deletes a file or a directory. It follows no symbolic link.</summary>
    public static void Delete(string path)
    {
        if (new DirectoryInfo(path) is { Exists: true, LinkTarget: null } directory)
            directory.Delete(recursive: true);
        else if (Path.Exists(path) || new FileInfo(path).LinkTarget is not null)
            File.Delete(path);
    }

    /// <summary>Whether a failure to read the control file may be caused by the directory's content.</summary>
    public static bool IsDamage(HoldfastException failure) =>
        failure.Code is "database.program-failed" or "database.control-unreadable";

    /// <summary>The replication slots that Holdfast did not create, as a list for a note; empty for none.</summary>
    public string ListUserSlots() =>
        string.Join(
            ", ",
            Entries(PathOf("pg_replslot"))
                .Select(path => Path.GetFileName(path))
                .Where(name => !name.StartsWith(MemberSource.SlotPrefix, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        );

    public string PathOf(string name) => Path.Combine(Data, name);

    /// <summary>Waits for any other step, such as one that an earlier agent started.</summary>
    public async Task LockAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        if (request.Step is DirectoryStep.Inspect or DirectoryStep.Compare && !Directory.Exists(Side))
            return;
        Directory.CreateDirectory(Side, PrivateDirectory);
        try
        {
            _lock = await AdvisoryLock.AcquireDirectoryAsync(Side, onWait: null, time, cancellationToken);
        }
        catch (IOException denied) when (denied.HResult == Errno.AccessDenied)
        {
            throw new UnauthorizedAccessException(denied.Message, denied);
        }
    }

    public async Task<(DataDirectory State, string? Bin)> InspectAsync(CancellationToken cancellationToken)
    {
        var found = new DataDirectory
        {
            State = State,
            Diverged = DivergedWalStore.List(Side),
            Kept = KeptCopies.List(Side),
            Notes = [.. Notes],
        };
        if (found.State is DataDirectoryState.Empty)
            return (found, null);
        if (found.State is not DataDirectoryState.Ready)
            return (found with { Problem = Problem() }, null);

        var marker = Marker!;
        found = found with { SystemId = marker.SystemId, CopyId = marker.CopyId, Major = MemberPrograms.MajorOf(Data) };

        // After a rollback, the role no longer names the programs of the copy that is about to be set aside.
        if (!found.Kept.IsEmpty && PostgresPrograms.TryFind($"{found.Major}", request.Bin) is null)
            return (
                found with
                {
                    Problem = $"PostgreSQL {found.Major} is not installed. Install it, or set 'bin'.",
                },
                null
            );

        var programs = MemberPrograms.Of(Data, request.Bin);
        var timelines = Entries(Wal).Select(path => (int)(WalFiles.HistoryOf(Path.GetFileName(path)) ?? 1));
        try
        {
            var control = await programs.ReadControlAsync(Data, cancellationToken);
            if (control.SystemId != marker.SystemId)
            {
                var problem =
                    $"The database in '{Data}' was replaced by another. Move it away to have this member cloned again.";
                return (
                    found with
                    {
                        State = DataDirectoryState.Foreign,
                        SystemId = null,
                        CopyId = null,
                        Problem = problem,
                    },
                    null
                );
            }

            timelines = timelines.Append(control.Checkpoint.Timeline);
        }
        catch (HoldfastException failure) when (IsDamage(failure))
        {
            // The copy keeps its ID, so that an administrator can discard it.
            found = found with
            {
                Problem =
                    $"The control file in '{Data}' cannot be read ({failure.Message}). To replace this copy, run: "
                    + $"holdfast database reinit {request.Role} --node {request.Node}",
            };
        }

        return (
            found with
            {
                IsOriginal = marker.Step is DirectoryStep.Initialize or DirectoryStep.Adopt,
                NewestTimeline = timelines.Append(1).Max(),
            },
            programs.Bin
        );
    }

    /// <summary>The error for a step that must not touch what the directory holds.</summary>
    public HoldfastException Refusal() => new(ErrorKind.Conflict, "database.directory-in-use", Problem());

    /// <summary>Marks the directory as unusable until <see cref="Finish"/>.</summary>
    public void Begin(DirectoryStep step, string? systemId = null, string[]? tablespaces = null)
    {
        if (State is DataDirectoryState.Ready && ListUserSlots() is { Length: > 0 } slots)
            Notes.Add($"These replication slots on {request.Node} are deleted with the old copy: {slots}.");

        var marker = New(step) with { SystemId = systemId, Tablespaces = tablespaces };
        if (step is DirectoryStep.Rewind)
        {
            marker.Write(RewindMarker);
            return;
        }

        Directory.CreateDirectory(Data, PrivateDirectory);
        Replace(marker);
    }

    /// <summary>Marks the directory as a new, complete copy.</summary>
    public void Finish(DirectoryStep step, string systemId) =>
        Replace(New(step) with { SystemId = systemId, CopyId = Guid.NewGuid().ToString("N") });

    /// <summary>Marks a database beside this one as a new, complete copy of this member.</summary>
    public MemberMarker Mark(string data, string systemId)
    {
        // Unlike a new database on timeline 1, an adopted one is never taken for unused.
        var marker = New(DirectoryStep.Adopt) with { SystemId = systemId, CopyId = Guid.NewGuid().ToString("N") };
        marker.Write(Path.Combine(data, MemberFiles.Marker));
        return marker;
    }

    public void RemoveStaging() => Delete(Staging);

    public void CreateStaging()
    {
        RemoveStaging();
        Directory.CreateDirectory(Staging, PrivateDirectory);
    }

    /// <summary>Deletes the database. A linked or mounted <c>pg_wal</c> is emptied and stays.</summary>
    public void Wipe()
    {
        if (State is not DataDirectoryState.Interrupted)
            throw Refusal();
        foreach (
            var path in Entries(Wal)
                .Concat(Entries(Data))
                .Where(path => path != Staging && path != MarkerPath && path != Wal)
        )
        {
            if (Path.GetFileName(path) != "lost+found")
                Delete(path);
        }
    }

    /// <summary>Makes the staged database durable, which can take minutes.</summary>
    public Task SyncStagingAsync(MemberPrograms programs, CancellationToken cancellationToken) =>
        programs.RunAsync("initdb", ["--sync-only", "-D", Staging], cancellationToken);

    /// <summary>Moves the staged, synced database into the wiped directory, which may be a mount point.</summary>
    public async Task InstallAsync(CancellationToken cancellationToken)
    {
        var stagedWal = Path.Combine(Staging, "pg_wal");
        Delete(Path.Combine(Staging, MemberFiles.Marker));
        Delete(Path.Combine(Staging, MemberFiles.Staging));
        if (Directory.Exists(Wal))
        {
            string[] entries = [.. Entries(stagedWal).Where(path => Path.GetFileName(path) != "lost+found")];
            if (entries.Length > 0)
                await MemberPrograms.RunToolAsync("mv", ["-t", Wal, "--", .. entries], cancellationToken);
            Delete(stagedWal);

            // A move to another file system is a copy.
            await MemberPrograms.RunToolAsync(
                "find",
                ["-H", Wal, "-name", "lost+found", "-prune", "-o", "-exec", "sync", "{}", "+"],
                cancellationToken
            );
        }

        foreach (var path in Entries(Staging))
            Directory.Move(path, PathOf(Path.GetFileName(path)));
        RemoveStaging();
        File.SetUnixFileMode(Data, PrivateDirectory);
        DurableFolder.Sync(Data);
    }

    /// <summary>Makes the archiver look at copied segments again: that the source archived them proves nothing here.</summary>
    public void ResetArchiveStatus()
    {
        foreach (
            var path in Entries(Path.Combine(Wal, "archive_status")).Where(path => Path.GetExtension(path) == ".done")
        )
            File.Delete(path);
    }

    public void Dispose() => _lock?.Dispose();

    private void Replace(MemberMarker marker)
    {
        marker.Write(MarkerPath);
        if (DurableFolder.TryRemove(RewindMarker))
            DurableFolder.Sync(Side);
    }

    private MemberMarker New(DirectoryStep step) =>
        new()
        {
            Format = MemberMarker.CurrentFormat,
            Cluster = request.Cluster,
            Role = request.Role,
            Node = request.Node,
            Step = step,
        };

    private bool IsSameRoleOrTorn(MemberMarker? marker) =>
        marker is null || (marker.Cluster == request.Cluster && marker.Role == request.Role);

    private MemberMarker? Own(string path) =>
        MemberMarker.Read(path) is { Format: MemberMarker.CurrentFormat } marker
        && IsSameRoleOrTorn(marker)
        && marker.Node == request.Node
            ? marker
            : null;

    private string Problem()
    {
        const string Next = "Move it away, set 'data' to an empty directory, or use 'adopt' for an existing database.";
        return $"The data directory '{Data}' on {request.Node} "
            + (Marker ?? MemberMarker.Read(MarkerPath)) switch
            {
                { Format: not MemberMarker.CurrentFormat } => "was written by a newer Holdfast. Upgrade this node.",
                { } other when Marker is null =>
                    $"belongs to the role {other.Role} on {other.Node} in the cluster {other.Cluster}. {Next}",
                { CopyId: null } own => $"is incomplete: the step '{own.Step}' was interrupted and must be repeated.",
                null when State is DataDirectoryState.Empty => "is missing or empty.",
                null when Entries(Data) is [var only] && only == PathOf("lost+found") =>
                    "is a mount point with lost+found, which PostgreSQL cannot copy. Set 'data' to a directory below it.",
                null => $"holds files that Holdfast did not create. {Next}",
                _ => $"already holds a database. {Next}",
            };
    }
}
