using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Saves snapshots with the hosts, tags and facts that the workers and commands give them.</summary>
internal sealed class SnapshotWriter(World world)
{
    private const long SegmentBytes = 16 << 20;

    public static string SystemIdOf(Backup backup) => $"{(backup.IsOfOtherCluster ? 9000 : 7000) + backup.Generation}";

    /// <summary>Reads a source. A base backup ends the log segment that it is in.</summary>
    public Backup Read(Source source, DateTimeOffset time)
    {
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
            IsIncomplete = backup.IsIncomplete,
            Volumes = [.. disks.Select(World.DiskId)],
            SharedVolumes = [.. world.Disks.Paths.Select(World.DiskId)],
            FileSystems = [.. disks.Select(path => (World.DiskId(path), world.DiskUuid(path)))],
            Unknown = database?.Format() ?? [],
        };
        var snapshot = new Snapshot
        {
            Id = backup.Id,
            Time = backup.Time,
            Tree = default,
            Hostname = host,
            Paths = backup.Source.IsDatabase ? [backup.IsLog ? "/wal" : "/data"] : backup.Paths,
            Tags = job is null ? [] : [.. ItemTags(job), ReservedTags.Run + job.Run],
            Facts = job is null || backup.IsOfRelease ? facts : job.WithOrigin(facts),
        };
        var position = vault.Files.FindLastIndex(file => file.Backup.Time <= backup.Time) + 1;
        vault.Files.Insert(
            position,
            new(backup, snapshot) { Written = world.Now, Entry = database is null ? null : new(snapshot, database) }
        );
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
