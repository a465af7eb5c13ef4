using Holdfast.Simulation.Protection.Oracle;

namespace Holdfast.Simulation.Protection.Worlds;

/// <summary>The vault at one location.</summary>
/// <param name="name">The name under which the location is or was registered.</param>
internal sealed class MemoryVault(string name, string location, string id, string passwordFile)
{
    public string Name => name;

    public string Location => location;

    public string Id => id;

    public string PasswordFile { get; set; } = passwordFile;

    public List<SnapshotFile> Files { get; init; } = [];

    /// <summary>Gets the files that were lost since the last listing, so that no view can know.</summary>
    public List<SnapshotFile> UnlistedLosses { get; } = [];

    /// <summary>Gets the IDs of the backups that it has ever lost.</summary>
    public HashSet<string> Lost { get; init; } = [];

    /// <summary>Gets or sets whether it has lost a file since it was last compared with its expected points.</summary>
    public bool HasUncomparedLoss { get; set; }

    /// <summary>Gets the file backups that expired since its last loss, each with the rules that did it.</summary>
    public Dictionary<string, (Custody Custody, Keep Rules)> Expired { get; } = [];

    public bool HasDamageRecord { get; set; }

    public DateTimeOffset AwayUntil { get; set; }

    public DateTimeOffset ListingFailsUntil { get; set; }

    public DateTimeOffset ListingHangsUntil { get; set; }

    public void Change(Func<SnapshotFile, SnapshotFile> change)
    {
        for (var index = 0; index < Files.Count; index++)
            Files[index] = change(Files[index]);
    }

    /// <summary>Removes files behind the service's back.</summary>
    public void Lose(Predicate<SnapshotFile> isLost)
    {
        var lost = Files.FindAll(isLost);
        UnlistedLosses.AddRange(lost);
        Lost.UnionWith(lost.Select(file => file.Backup.Id));
        HasUncomparedLoss |= lost.Count > 0;
        Expired.Clear();
        Files.RemoveAll(isLost);
    }

    public void Add(SnapshotFile file) =>
        Files.Insert(Files.FindLastIndex(other => other.Backup.Time <= file.Backup.Time) + 1, file);
}
