using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Saves snapshots with the hosts, tags and facts that the workers and commands give them.</summary>
internal sealed class SnapshotWriter(World world, Mistake mistake)
{
    private const long SegmentBytes = 16 << 20;

    public static string SystemIdOf(Backup backup) => $"{(backup.IsOfOtherCluster ? 9000 : 7000) + backup.Generation}";

    /// <summary>Returns the backup with which the next one of a directory is compared.</summary>
    public static Snapshot? FindLast(MemoryVault vault, string host) =>
        vault
            .Files.FindLast(file =>
                file is { IsLive: true, Snapshot.Facts.Coverage: not null } && file.Snapshot.Hostname == host
            )
            ?.Snapshot;

    public bool IsReportedIncomplete(Backup backup) =>
        backup.IsIncomplete && !(backup.LacksMount && mistake == Mistake.LostMountUnnoticed);

    /// <summary>Reads a source. A base backup ends the log segment that it is in.</summary>
    public Backup Read(Source source, DateTimeOffset time)
    {
        source.Lineage.AddState(world.Now);
        var segment = source.IsDatabase ? source.Segment++ : 0;
        return new(world.NewSnapshotId(), source, time) { FirstSegment = segment, LastSegment = segment };
    }

    /// <param name="job">Null for a command.</param>
    public void Save(MemoryVault vault, Backup backup, string host, WorkerAssignment? job)
    {
        var disks = backup.Source.Kind == SourceKind.Disks ? backup.Paths : [];
        var database = backup.Source.IsDatabase ? DatabaseFactsOf(backup) : null;
        var facts = new SnapshotFacts
        {
            Cluster = backup.IsOfOtherCluster ? "other" : World.ClusterId,
            Node = world.Node,
            Consistency = backup.Source.IsDatabase ? SnapshotConsistency.Application : SnapshotConsistency.Live,
            IsIncomplete = IsReportedIncomplete(backup),
            Volumes = [.. disks.Select(World.DiskId)],
            SharedVolumes = [.. world.Disks.Paths.Select(World.DiskId)],
            FileSystems = [.. disks.Select(path => (World.DiskId(path), world.DiskUuid(path)))],
            Unknown = database?.Format() ?? [],
        };
        if (backup is { Source.Kind: SourceKind.Directory, IsOfRelease: false, IsOfOtherCluster: false })
            facts = facts with { Coverage = new() { Tree = "" } };
        if (backup.LacksMount && facts.IsIncomplete && FindLast(vault, host) is { } last)
        {
            var lost = new Dropout($"{backup.Paths[0]}/disk", IsMount: true, last.Time, last.ShortId);
            facts = facts with
            {
                MissedSources = [lost.Path],
                Dropouts = last.Facts.Dropouts is [_, ..] open ? open : [lost],
            };
        }

        var snapshot = new Snapshot
        {
            Id = backup.Id,
            Time = backup.Time,
            Tree = default,
            Hostname = host,
            Paths = backup.Source.IsDatabase ? [backup.IsLog ? "/wal" : "/data"] : backup.Paths,
            Tags = job is null ? [] : [.. ItemTags(job), ReservedTags.Run + job.Run],
            Facts = job is null || backup.IsOfRelease ? facts : job.WithForks(job.WithOrigin(facts)),
        };
        var file = new SnapshotFile(backup, snapshot) { Written = world.Now };
        vault.Add(database is null ? WithChanges(vault, file) : file with { Entry = new(snapshot, database) });
    }

    /// <summary>Does <c>vault accept-change</c>.</summary>
    public void SaveAcceptance(MemoryVault vault, SnapshotFile newest)
    {
        var own = vault.Files.Where(file => !file.Backup.IsOfOtherCluster).Select(file => file.Snapshot).ToList();
        var saved = SuspectSnapshots.Accept(newest.Snapshot.Id, own) with { Id = world.NewSnapshotId() };
        var backup = newest.Backup with { Id = saved.Id, Time = saved.Time };
        vault.Add(newest with { Backup = backup, Snapshot = saved, Written = world.Now });
    }

    /// <summary>Adds the figures of a file backup, and what the product concludes from them.</summary>
    private static SnapshotFile WithChanges(MemoryVault vault, SnapshotFile file)
    {
        const int Files = 100;
        var (backup, snapshot) = file;
        if (backup.IsOfOtherCluster)
            return file;
        var earlier = vault.Files.FindAll(one =>
            one.Snapshot.Hostname == snapshot.Hostname && one is { IsLive: true, Backup.IsOfOtherCluster: false }
        );
        var parent = earlier.FindLast(one => one.Backup.Paths.SequenceEqual(backup.Paths));
        var changed = parent is null || parent.Backup.IsEncrypted != backup.IsEncrypted ? Files : 1;
        snapshot = snapshot with
        {
            Parent = BlobId.TryParse(parent?.Snapshot.Id, out var id) ? id : null,
            Summary = new()
            {
                TotalFilesProcessed = Files,
                TotalBytesProcessed = Files * 1000,
                FilesUnmodified = Files - changed,
                DataBlobs = changed,
                DataAdded = changed * 1000,
                DataAddedPacked = changed * (backup.IsEncrypted ? 1000 : 300),
            },
        };
        if (backup.IsOfRelease || !backup.IsEncrypted)
            return file with { Snapshot = snapshot };

        // After a wrong clock, a plain backup may be the newest again and again, which then looks like a habit.
        var isFirst = parent is not null && earlier.TrueForAll(one => !one.Backup.IsEncrypted);
        return file with
        {
            Backup = backup with { IsSuspect = isFirst || earlier.Exists(one => one.Backup.IsSuspect) },
            Snapshot = SuspectSnapshots.Mark(
                snapshot,
                earlier.Select(one => one.Snapshot),
                judges: true,
                accepts: false
            ),
        };
    }

    private static IEnumerable<string> ItemTags(WorkerAssignment job) =>
        job.Properties.ContainsKey("tags") ? [PolicyJobKeys.TagOf(job.Properties[PolicyJobKeys.Item].Text!)] : [];

    private static DatabaseFacts DatabaseFactsOf(Backup backup) =>
        new()
        {
            Engine = "postgresql",
            Id = SystemIdOf(backup),
            Name = backup.Source.Name,
            Type = backup.IsLog ? DatabaseBackupType.Log : DatabaseBackupType.Full,
            Details = backup.IsLog ? LogOf(backup).Format() : BaseOf(backup).Format(),
        };

    private static PostgresLog LogOf(Backup backup) =>
        new()
        {
            SegmentBytes = SegmentBytes,
            Segments =
            [
                .. from number in Enumerable.Range(
                    (int)backup.FirstSegment,
                    (int)(backup.LastSegment - backup.FirstSegment + 1)
                )
                select new WalSegment(1, (ulong)number),
            ],
            Until = backup.Time,
        };

    private static PostgresBase BaseOf(Backup backup) =>
        new()
        {
            Timeline = 1,
            Start = new((ulong)(backup.FirstSegment * SegmentBytes) + 40),
            Stop = new((ulong)(backup.LastSegment * SegmentBytes) + 400),
            StopTime = backup.Time,
            ReadFrom = backup.Time,
            ServerStart = null,
            NextTransaction = 1,
            SegmentBytes = SegmentBytes,
            Role = "postgres",
        };
}
