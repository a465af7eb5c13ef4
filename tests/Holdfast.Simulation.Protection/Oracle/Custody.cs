namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>An unbroken period in which one policy backs up one source to one vault.</summary>
internal sealed class Custody(Intent policy, Source source, string vault)
{
    public Intent Policy { get; set; } = policy;

    public Source Source => source;

    public string Vault => vault;

    /// <summary>Gets whether it gets copies instead of backups.</summary>
    public bool IsCopy { get; } = policy.Copy?.Vault == vault;

    public bool IsPaused { get; set; }

    /// <summary>Gets or sets the rules that an administrator wrote into its prune job.</summary>
    public Keep? EditedKeep { get; set; }

    public HashSet<string> Adopted { get; } = [];

    public bool HasRun { get; set; }

    public Keep Rules => EditedKeep ?? Policy.KeepIn(vault);

    public Keep Keep => IsPaused || Policy.IsSuspended ? Keep.All : Rules;

    public bool HasLog =>
        Policy.SavesLog
        && source.IsDatabase
        && (
            IsCopy
                ? Policy.KeepIn(vault) is var keep && (keep == Keep.All || keep.WithinDays > 0)
                : vault == Policy.Vaults[0]
        );

    /// <summary>Whether its rules must apply to a backup.</summary>
    public bool Owns(Backup backup) =>
        backup.Source == source
        && backup is { IsLog: false, IsOfOtherCluster: false }
        && (
            backup.Custody == this
            || backup.IsShared
            || (source.IsDatabase && backup.Policy == Policy.Id)
            || Adopted.Contains(backup.Id)
        );

    public override string ToString() => $"policy {Policy.Name} in vault {vault}";
}
