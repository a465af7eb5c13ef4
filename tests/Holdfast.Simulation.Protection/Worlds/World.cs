using Holdfast.Simulation.Protection.Oracle;

namespace Holdfast.Simulation.Protection.Worlds;

/// <summary>Everything outside the product: the time, the node, the data and the vaults.</summary>
internal sealed class World
{
    public const string ClusterId = "own";

    private int _numbers;

    public World()
    {
        foreach (var name in VaultNames)
            Register(new(name, NewLocation(name), $"id{NextNumber()}", $"/etc/holdfast/{name}.key"));
    }

    /// <summary>Gets the names of a vault in a directory, and of one on a server.</summary>
    public static IReadOnlyList<string> VaultNames { get; } = ["office", "far"];

    public DateTimeOffset Now { get; set; } = Calendar.Start;

    /// <summary>Gets or sets how wrong the clock is during the next night's backups.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>
    /// Gets or sets until when the node is off. To the product, a clock that is ahead looks the same.
    /// </summary>
    public DateTimeOffset DownUntil { get; set; }

    public bool HasJustReturned => Now < DownUntil.AddDays(1);

    public string Node { get; set; } = "a";

    /// <summary>Gets or sets whether the cluster still runs release 448f6733.</summary>
    public bool RunsRelease { get; set; }

    public Source Disks { get; } = new("shop", SourceKind.Disks, "/srv/shop/disk0");

    public Source Database { get; } = new("orders", SourceKind.Database, "/var/lib/orders");

    public IReadOnlyList<Source> Sources =>
        field ??= [
            new("docs", SourceKind.Directory, "/srv/docs"),
            new("mail", SourceKind.Directory, "/srv/mail"),
            Disks,
            Database,
        ];

    public Dictionary<string, MemoryVault> Locations { get; } = [];

    public SortedDictionary<string, MemoryVault> Registered { get; } = new(StringComparer.Ordinal);

    public HashSet<string> AcceptedVaults { get; } = [];

    public static string DiskId(string path) => path["/srv/".Length..];

    public string DiskUuid(string path) =>
        $"{Path.GetFileName(path)}-{(path == Disks.Paths[0] ? Disks.Generation : 0)}";

    public int NextNumber() => ++_numbers;

    public string NewSnapshotId() => $"{NextNumber():x8}".PadRight(64, '0');

    public string NewLocation(string vault) =>
        vault == VaultNames[0] ? $"/backup/{NextNumber()}" : $"rest:https://192.0.2.9:8000/{NextNumber()}";

    public void Register(MemoryVault vault) => Registered[vault.Name] = Locations[vault.Location] = vault;

    /// <summary>Finds the source that a key, a name or a path mentions.</summary>
    public Source? SourceIn(string? text) =>
        Sources.FirstOrDefault(source => text?.Contains(source.Name, StringComparison.Ordinal) == true);
}
