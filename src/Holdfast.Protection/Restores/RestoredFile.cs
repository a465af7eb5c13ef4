using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>What is there where a file is to be restored.</summary>
internal enum FoundFile
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>A file with this name only.</summary>
    Own,

    /// <summary>A file that has other names too: it may stay as it is, and is not written to.</summary>
    Shared,

    /// <summary>Something that cannot be updated in place.</summary>
    Replaced,
}

/// <summary>A file whose content is being restored.</summary>
internal sealed class RestoredFile(LinuxPath directory, string snapshotDirectory, Node node, FoundFile found, bool getsAccessList)
{
    private int _remaining;

    public LinuxPath Directory => directory;

    // Both paths are built on demand: stored, they would be a third of a restore's memory.
    public LinuxPath Path => directory.Child(node.Name);

    public string SnapshotPath => SnapshotPaths.Join(snapshotDirectory, node.Name);

    public Node Node => node;

    /// <summary>
    /// Gets or sets what takes the place of the present entry; null if the file's own name is written to.
    /// </summary>
    public Replacement? Replacement { get; set; }

    /// <summary>Gets whether what is written to has the content of the present file, and is not all holes.</summary>
    public bool HasOldContent => Replacement?.IsClone ?? Existed;

    /// <summary>Gets or sets what is there: its content may be right in parts.</summary>
    public FoundFile Found { get; set; } = found;

    /// <summary>Gets whether it gets an access control list from its directory when it is made.</summary>
    public bool GetsAccessList => getsAccessList;

    /// <summary>Gets what must be done before the existing file is changed or replaced.</summary>
    public Action? BeforeWrite { get; init; }

    /// <summary>Gets whether a file is there.</summary>
    public bool Existed => Found is FoundFile.Own or FoundFile.Shared;

    /// <summary>Gets or sets whether something of it could not be written: it is told once and left.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Gets or sets whether it has been given its size, to be written piece by piece.</summary>
    public bool IsStarted { get; set; }

    /// <summary>Gets or sets the permissions that were added in order to write it.</summary>
    public uint Granted { get; set; }

    /// <summary>Gets or sets how many pieces are to be written.</summary>
    public int Remaining
    {
        get => _remaining;
        set => _remaining = value;
    }

    /// <summary>Gets or sets the bytes that are to be written.</summary>
    public long BytesToWrite { get; set; }

    /// <summary>A piece is written. Returns whether it was the last.</summary>
    public bool Written() => Interlocked.Decrement(ref _remaining) == 0;
}
