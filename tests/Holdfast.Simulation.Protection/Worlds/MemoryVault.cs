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

    /// <summary>Gets or sets when it last lost a part of a database's chain.</summary>
    public DateTimeOffset ChainBroken { get; set; }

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
    public void Lose(Predicate<SnapshotFile> isLost, DateTimeOffset now)
    {
        NoteLoss(Files.FindAll(isLost), now);
        Files.RemoveAll(isLost);
    }

    public void NoteLoss(List<SnapshotFile> lost, DateTimeOffset now)
    {
        UnlistedLosses.AddRange(lost);
        if (lost.Exists(file => file.Backup.Source.IsDatabase))
            ChainBroken = now;
    }
}
