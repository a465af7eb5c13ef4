using System.Text.Json.Serialization;

namespace Holdfast.Vault.Locks;

/// <summary>What a lock file says, as restic writes it.</summary>
internal sealed record LockRecord
{
    public DateTimeOffset Time { get; init; }

    public bool Exclusive { get; init; }

    public string Hostname { get; init; } = "";

    public string Username { get; init; } = "";

    public int Pid { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public uint Uid { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public uint Gid { get; init; }

    /// <summary>Gets the name of its <see cref="LockParty"/>; restic, which has no such field, passes over it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Party { get; init; }

    /// <summary>Gets the snapshots that this file protects, if it is a pin instead of a process's lock.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SnapshotPin? Pin { get; init; }

    /// <summary>Gets the stored form of <see cref="Kind"/>; null for an ordinary shared or exclusive lock.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Purpose { get; init; }

    [JsonIgnore]
    public LockKind Kind => (Exclusive, Purpose) switch
    {
        (true, "brief") => LockKind.Brief,
        (true, _) => LockKind.Exclusive,
        (false, "prune") => LockKind.Prune,
        (false, "waiting") => LockKind.Waiting,
        _ => LockKind.Shared,
    };

    public LockRecord As(LockKind kind) => this with
    {
        Exclusive = kind is LockKind.Exclusive or LockKind.Brief,
        Purpose = kind switch
        {
            LockKind.Brief => "brief",
            LockKind.Prune => "prune",
            LockKind.Waiting => "waiting",
            _ => null,
        },
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(LockRecord))]
internal sealed partial class LockJsonContext : JsonSerializerContext;
