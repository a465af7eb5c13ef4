using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Tests.Jobs;

/// <summary>A base backup of day N starts in WAL segment N, and the log of day N is that segment.</summary>
internal static class SampleSnapshots
{
    public const string Database = "orders";
    public const int Today = 100;
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static WorkerAssignment ContextOf(RetentionClaim[] claims) =>
        new()
        {
            Job = "",
            Run = "",
            Due = TimeOf(Today),
            Attempt = 1,
            Epoch = "",
            Node = "",
            Claims = claims,
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };

    public static RetentionClaim OfFiles(string policy, string keep) =>
        new(policy, $"{policy}-job")
        {
            PruneJob = $"{policy}-prune",
            Keep = keep.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(rule => rule.Split('='))
                .ToDictionary(rule => rule[0], rule => rule[1]),
        };

    public static RetentionClaim OfDatabase(string policy, string keep) =>
        OfFiles(policy, keep) with
        {
            Host = Database,
            IsDatabase = true,
        };

    public static DateTimeOffset TimeOf(int day) => Start.AddDays(day);

    /// <param name="policy">Null for a snapshot of a release that recorded no owner.</param>
    public static Snapshot Files(int day, string? policy = "gold") =>
        new()
        {
            Id = $"files-{day}",
            Time = TimeOf(day),
            Tree = default(BlobId),
            Paths = ["/a"],
            Hostname = $"{policy ?? "gold"}-job",
            Tags = [$"{ReservedTags.Run}{day}"],
            Facts = new() { Owner = policy is null ? null : Owners.OfPolicy(policy) },
        };

    public static Snapshot Base(int day, string? policy = null)
    {
        var details = new Dictionary<string, string>
        {
            ["timeline"] = "1",
            ["start"] = $"0/{Math.Max(day, 1):X}00028",
            ["stop"] = $"0/{Math.Max(day, 1):X}00100",
            ["stop-time"] = $"{TimeOf(day).UtcDateTime:O}",
            ["segment-bytes"] = $"{1 << 20}",
            ["read-from"] = $"{TimeOf(day).UtcDateTime:O}",
            ["next-transaction"] = "1",
            ["role"] = "postgres",
        };
        return AsDatabase(Files(day, policy) with { Id = $"base-{day}" }, DatabaseBackupType.Full, [.. details]);
    }

    public static Snapshot Log(int day)
    {
        var log = new PostgresLog { SegmentBytes = 1 << 20, Segments = [new(1, (ulong)day)] };
        var snapshot = Files(day, policy: null) with { Id = $"log-{day}", Paths = ["/wal"] };
        return AsDatabase(snapshot, DatabaseBackupType.Log, [.. log.Format()]);
    }

    private static Snapshot AsDatabase(
        Snapshot snapshot,
        DatabaseBackupType type,
        KeyValuePair<string, string>[] details
    )
    {
        var facts = new DatabaseFacts
        {
            Engine = "postgresql",
            Id = "7",
            Name = Database,
            Type = type,
            Details = details,
        };
        return snapshot with { Hostname = Database, Facts = snapshot.Facts with { Unknown = facts.Format() } };
    }
}
