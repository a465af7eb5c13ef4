using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>A file that a reader shall save.</summary>
/// <param name="Directory">Where its node goes.</param>
/// <param name="Slot">And in which place.</param>
/// <param name="Name">Its name.</param>
/// <param name="Path">Where it is read.</param>
/// <param name="Before">What the snapshot before has in its place.</param>
internal readonly record struct FileJob(OpenDirectory Directory, int Slot, string Name, LinuxPath Path, Node? Before)
{
    /// <summary>Gets its path in the snapshot.</summary>
    public string SnapshotPath => SnapshotPaths.Join(Directory.Path, Name);

    /// <summary>Gets its absolute path on this machine, even if it is read from a volume snapshot.</summary>
    public string OwnPath { get; init; } = Path.Text;

    /// <summary>Gets whether it is read as a SQLite database; null if the reader decides by its header.</summary>
    public bool? IsSqlite { get; init; }

    /// <summary>Gets the file if the walk has opened it in an append-only set. The reader closes it.</summary>
    public Descriptor? Opened { get; init; }
}
