using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>What a snapshot of a database says of itself, kept where <see cref="SnapshotFacts"/> are: no restic command drops it.</summary>
public sealed record DatabaseFacts
{
    internal const string ServerFact = "server-id";

    private const string Prefix = "hf:db-";

    public required string Engine { get; init; }

    public required string Id { get; init; }

    public required string Name { get; init; }

    public required DatabaseBackupType Type { get; init; }

    /// <summary>Gets the server's version.</summary>
    public string Version { get; init; } = "";

    /// <summary>Gets what only the engine understands, in order; a key may come more than once.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Details { get; init; } = [];

    /// <summary>Gets what tells two servers apart where <see cref="Id"/> is only the name; null if unknown.</summary>
    internal string? Server => Detail(ServerFact);

    /// <summary>The first detail of a key, or null.</summary>
    public string? Detail(string key) => Details.FirstOrDefault(detail => detail.Key == key).Value;

    /// <summary>All details of a key.</summary>
    public IEnumerable<string> AllDetails(string key) => Details.Where(detail => detail.Key == key).Select(detail => detail.Value);

    /// <summary>Reads them; null when the snapshot is of no database, or of a type that this version does not know.</summary>
    public static DatabaseFacts? Of(Snapshot snapshot)
    {
        if (snapshot.Facts.Unknown.Count == 0) return null;
        string? engine = null, id = null, name = null, typeText = null, version = null;
        List<KeyValuePair<string, string>> details = [];
        foreach (var entry in snapshot.Facts.Unknown)
        {
            var equals = entry.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0 || !entry.StartsWith(Prefix, StringComparison.Ordinal)) continue;
            var value = Uri.UnescapeDataString(entry.AsSpan(equals + 1));
            switch (entry.AsSpan(Prefix.Length..equals))
            {
                case "engine": engine = value; break;
                case "id": id = value; break;
                case "name": name = value; break;
                case "type": typeText = value; break;
                case "version": version = value; break;
                case var key: details.Add(new(key.ToString(), value)); break;
            }
        }

        return engine is not null && id is not null && name is not null && TypeOf(typeText) is { } type
            ? new() { Engine = engine, Id = id, Name = name, Type = type, Version = version ?? "", Details = details }
            : null;
    }

    /// <summary>As entries of a snapshot's facts.</summary>
    public IReadOnlyList<string> Format() =>
        [Fact("engine", Engine), Fact("id", Id), Fact("name", Name), Fact("type", TypeText(Type)), Fact("version", Version), .. Details.Select(detail => Fact(detail.Key, detail.Value))];

    /// <summary>A type as it is written.</summary>
    public static string TypeText(DatabaseBackupType type) => type switch
    {
        DatabaseBackupType.Full => "full",
        DatabaseBackupType.Differential => "differential",
        DatabaseBackupType.Incremental => "incremental",
        _ => "log",
    };

    private static DatabaseBackupType? TypeOf(string? text) => text switch
    {
        "full" => DatabaseBackupType.Full,
        "differential" => DatabaseBackupType.Differential,
        "incremental" => DatabaseBackupType.Incremental,
        "log" => DatabaseBackupType.Log,
        _ => null,
    };

    private static string Fact(string key, string value) => $"{Prefix}{key}={Uri.EscapeDataString(value)}";
}
