using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>How the walk treats a directory of a database and everything below it. Thread safe.</summary>
internal abstract class DirectoryRules
{
    private string? _loss;

    /// <summary>Gets whether the files are read at their own path, even if a volume snapshot has them.</summary>
    public required bool ReadsLive { get; init; }

    /// <summary>Gets the time before which a file must have last changed for an earlier backup's copy to be reused.</summary>
    public required DateTimeOffset ReusableBefore { get; init; }

    /// <summary>Gets the first thing that the database needs and the snapshot lacks, as a clause.</summary>
    public string? Loss => _loss;

    public bool MustRead(in FileStat stat) =>
        Math.Max(stat.Changed.Seconds, stat.Modified.Seconds) >= ReusableBefore.ToUnixTimeSeconds();

    /// <summary>Whether an entry does not belong in the backup.</summary>
    public virtual bool Omits(OpenDirectory directory, string name) => false;

    /// <summary>Is told of each saved entry other than a directory.</summary>
    public virtual void Saved(OpenDirectory directory, Node node) { }

    /// <summary>Is told of an entry that is not saved.</summary>
    /// <param name="cause">Worded to follow the entry's name.</param>
    public void Lose(OpenDirectory directory, string name, string cause)
    {
        if (IsNeeded(directory, name))
            Interlocked.CompareExchange(ref _loss, $"{SnapshotPaths.Join(directory.Path, name)} {cause}", null);
    }

    protected abstract bool IsNeeded(OpenDirectory directory, string name);
}
