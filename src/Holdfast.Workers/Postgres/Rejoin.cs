using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>Compares a member's copy with the primary, and rewinds it (replication rules 9 to 11, 13 and 18).</summary>
internal sealed partial class Rejoin(MemberRequest request, MemberStorage directory, TimeProvider time)
{
    private MemberSource Source => request.Source!;

    private MemberPrograms Programs => field ??= MemberPrograms.Of(directory.Data, request.Bin);

    private bool IsDiscarded =>
        directory.Marker is { CopyId: { } copy } marker
        && copy == Source.DiscardedCopy
        && marker.SystemId == Source.SystemId;

    public async Task<Lineage> CompareAsync(CancellationToken cancellationToken)
    {
        if (directory.State is not DataDirectoryState.Ready)
            throw directory.Refusal();
        var primary = await SourcePrimary.ConnectAsync(request, cancellationToken);
        return await ReadAsync(cancellationToken) is { } wal ? Compare(wal, primary) : Lineage.Diverged;
    }

    /// <summary>Rewinds the copy if that helps. Unless it can follow the primary afterwards, it must be cloned.</summary>
    public async Task<Lineage> RewindAsync(CancellationToken cancellationToken)
    {
        if (directory.State is not DataDirectoryState.Ready || IsDiscarded)
            return Lineage.Diverged;
        var primary = await SourcePrimary.ConnectAsync(request, cancellationToken);
        if (await ReadAsync(cancellationToken) is not { } wal)
            return Lineage.Diverged;
        var lineage = Compare(wal, primary);
        if (lineage is Lineage.WalRemoved)
            directory.Notes.Add($"{Source.Node} no longer has the WAL that this copy needs.");
        if (lineage is not Lineage.Diverged)
            return lineage;

        // Crash recovery follows the control file's timeline. It must reach the diverged WAL, or its checkpoint would
        // lie before the fork, where pg_rewind takes it for one that both servers share.
        var (control, fork) = (wal.Control, wal.ForkFrom(primary.History)!.Value);
        var isReached = Math.Max(control.Checkpoint.Timeline, control.MinimumRecovery.Timeline) == wal.History.Timeline;
        if (!isReached || !primary.HasSegment((ulong)(fork.Lsn / control.SegmentBytes), control.SegmentBytes))
            return lineage;

        primary.RequireCheckpoint();
        await primary.ReserveWalAsync(cancellationToken);
        DivergedWalStore.Keep(directory, wal, fork, time.GetUtcNow());
        directory.Begin(DirectoryStep.Rewind, control.SystemId);
        try
        {
            await RunRewindAsync(primary, control, cancellationToken);
        }
        catch (HoldfastException failure)
        {
            directory.Notes.Add($"The rewind failed: {failure.Message}");
            return lineage;
        }

        if (!File.Exists(directory.PathOf("backup_label")) || LacksRecoveryStart(control.SegmentBytes))
        {
            directory.Notes.Add("The rewind left no point to recover from.");
            return lineage;
        }

        Complete(directory, DirectoryStep.Rewind, Source);
        directory.Notes.Add($"The copy was rewound to follow {Source.Node}.");
        return Lineage.Follows;
    }

    /// <summary>Verifies that a ready copy may be replaced, and saves its diverged WAL.</summary>
    public async Task KeepDivergedAsync(SourcePrimary primary, CancellationToken cancellationToken)
    {
        LocalWal? wal;
        try
        {
            wal = await ReadAsync(cancellationToken);
        }
        catch (HoldfastException failure) when (IsDiscarded && MemberStorage.IsDamage(failure))
        {
            directory.Notes.Add($"The discarded copy is damaged, so none of its WAL was saved: {failure.Message}");
            return;
        }

        if (wal is not null && FindFork(wal, primary) is { } fork)
            DivergedWalStore.Keep(directory, wal, fork, time.GetUtcNow());
    }

    /// <summary>Finishes a clone or a rewind as a standby's directory with a marker of its own.</summary>
    public static void Complete(MemberStorage directory, DirectoryStep step, MemberSource source)
    {
        // A standby fetches the history of every timeline number, and this copy may become its primary.
        var histories = LocalWal.Histories(directory.Wal);
        for (var timeline = 2u; timeline < source.Timeline; timeline++)
        {
            var path = Path.Combine(directory.Wal, WalFiles.HistoryName(timeline));
            var switches = histories.GetValueOrDefault(timeline)?.Switches ?? [];
            if (!File.Exists(path))
                Write(path, string.Concat(switches.Select(step => $"{step.Timeline}\t{step.Until}\tancestor\n")));
        }

        directory.ResetArchiveStatus();
        Write(directory.PathOf("standby.signal"), "");
        directory.Finish(step, source.SystemId);

        static void Write(string path, string text) =>
            DurableFile.Write(path, Encoding.UTF8.GetBytes(text), MemberStorage.PrivateFile);
    }

    /// <summary>The copy's WAL; null for a database that lost the race to become the first primary.</summary>
    private async Task<LocalWal?> ReadAsync(CancellationToken cancellationToken)
    {
        var wal = await LocalWal.ReadAsync(directory, Programs, cancellationToken);
        if (wal.Control.SystemId == Source.SystemId && (wal.History.Timeline <= Source.Timeline || IsDiscarded))
            return wal;
        if (wal.Control.SystemId == Source.SystemId)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.source-not-ready",
                $"The copy on {request.Node} is on timeline {wal.History.Timeline}, ahead of timeline {Source.Timeline} on {Source.Node}."
            );
        }

        // Only a promotion makes a member writable, so a new database on timeline 1 holds no user data.
        var isUnused =
            directory.Marker is { Step: DirectoryStep.Initialize } marker
            && marker.SystemId == wal.Control.SystemId
            && wal.History.Timeline == 1;
        return isUnused
            ? null
            : throw SourcePrimary.OtherDatabase(
                $"'{directory.Data}' on {request.Node} holds the database {wal.Control.SystemId}, but the primary has {Source.SystemId}.",
                "It was left unchanged. Move it away to have this member cloned."
            );
    }

    /// <summary>Where the copy has diverged. Throws if only an administrator may give up its commits.</summary>
    private WalPosition? FindFork(LocalWal wal, SourcePrimary primary)
    {
        if (wal.ForkFrom(primary.History) is not { } fork)
            return null;
        if (IsDiscarded)
            return fork;

        var changes = $"'{directory.Data}' on {request.Node} has changes after {fork} that the primary lacks.";
        var remedy =
            $"Dump what you need through its local socket as '{Environment.UserName}', then run: "
            + $"holdfast database reinit {request.Role} --node {request.Node}";
        if (!IsExplained(wal, fork, primary.History))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.diverged-unexplained",
                $"{changes} No failover or rewind of this role explains them, so it was left unchanged.",
                remedy
            );
        }

        if (DivergedWalStore.CountRecycled(directory, wal, fork) == 0)
            return fork;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.diverged-unsaved",
            $"{changes} Part of their WAL was recycled, so this may be their only copy, and it was left unchanged.",
            remedy
        );
    }

    /// <summary>Whether the primary left the copy's history by a failover or rewind (replication rule 18).</summary>
    private bool IsExplained(LocalWal wal, WalPosition fork, TimelineHistory history)
    {
        var later = history
            .Switches.Select(step => step.Timeline)
            .Append(history.Timeline)
            .Where(timeline => timeline > fork.Timeline)
            .ToList();

        // A role uses no number twice, so a timeline that has the number of one of the primary's began outside it.
        return Source.ExplainedTimelines is not { } explained
            || (later is [var next, ..] && explained.Contains((int)next) && !later.Contains(wal.History.Timeline));
    }

    private Lineage Compare(LocalWal wal, SourcePrimary primary)
    {
        var (history, bytes) = (primary.History, wal.Control.SegmentBytes);
        if (FindFork(wal, primary) is not null)
            return Lineage.Diverged;
        if (
            !primary.HasSegment((ulong)(wal.End / bytes), bytes)
            || !primary.HasTimelineEndsAfter(wal.NextRecord, bytes)
            || LacksRecoveryStart(bytes)
        )
            return Lineage.WalRemoved;
        var isAbandoned = LocalWal
            .Histories(directory.Wal)
            .Keys.Any(timeline =>
                timeline > wal.History.Timeline && timeline < history.Timeline && !history.Covers(timeline, default)
            );
        return isAbandoned ? Lineage.NeedsRestart : Lineage.Follows;
    }

    private bool LacksRecoveryStart(long segmentBytes)
    {
        var label = directory.PathOf("backup_label");
        if (!File.Exists(label) || CheckpointLocation().Match(File.ReadAllText(label)) is not { Success: true } found)
            return false;
        var number = Lsn.Parse(found.Groups[1].Value).SegmentNumber(segmentBytes);
        return !LocalWal.Segments(directory.Wal, segmentBytes).Any(segment => segment.Number == number);
    }

    private async Task RunRewindAsync(SourcePrimary primary, ControlData control, CancellationToken cancellationToken)
    {
        // pg_rewind's own crash recovery could remove the WAL that it needs, and skips a standby's unreplayed WAL.
        File.Delete(directory.PathOf("standby.signal"));
        if (!control.IsShutDown)
            await Programs.RunSqlAsync(directory.Data, "template1", "", cancellationToken);

        // The rewind replaces this file with the source's.
        var restore = $"\nrestore_command = 'cp {MemberFiles.Spool}/%f \"%p\"'\n";
        await File.AppendAllTextAsync(directory.PathOf("postgresql.auto.conf"), restore, cancellationToken);
        var connection = await primary.ChooseRewindConnectionAsync(
            request.Credentials.Administrator,
            cancellationToken
        );
        await MemberPrograms.RunToolAsync(
            $"{Programs.Bin}/pg_rewind",
            ["--target-pgdata=.", $"--source-server={connection}", "--no-ensure-shutdown", "--restore-target-wal"],
            cancellationToken,
            directory: directory.Data
        );
    }

    [GeneratedRegex("^CHECKPOINT LOCATION: ([0-9A-F]+/[0-9A-F]+)", RegexOptions.Multiline)]
    private static partial Regex CheckpointLocation();
}
