using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>What a restore is asked to do.</summary>
public sealed record RestoreRequest
{
    /// <summary>Gets the tree whose entries go into the target.</summary>
    public required BlobId Tree { get; init; }

    /// <summary>Gets the directory that they go into. It is made when it is missing; nothing outside it is touched, whatever the snapshot says.</summary>
    public required string Target { get; init; }

    /// <summary>Gets the owner and mode to give the target; null to leave them.</summary>
    public TargetAccess? TargetAccess { get; init; }

    /// <summary>Gets what finds owners and the accounts in ACLs by name; null to keep their numbers.</summary>
    public AccountMap? Accounts { get; init; }

    /// <summary>Gets what of the tree is restored.</summary>
    public RestoreSelection Selection { get; init; } = RestoreSelection.All;

    /// <summary>Gets whether nothing is written, only said.</summary>
    public bool DryRun { get; init; }

    /// <summary>Gets whether a dry run reports any directory in a file's place as an update, not as an error.</summary>
    internal bool FindsConflicts { get; init; }

    /// <summary>Gets what to read instead of the vault, after a <see cref="RestorePreflight"/>.</summary>
    internal PreparedSource? Prepared { get; init; }

    /// <summary>Gets what is done with files that exist.</summary>
    public OverwriteMode Overwrite { get; init; }

    /// <summary>Gets where things are removed that are not in the snapshot.</summary>
    /// <value>The default is null: nowhere.</value>
    public DeleteScope? DeleteIn { get; init; }

    /// <summary>Gets the directories that must not replace a symlink: the backup may have read them through it.</summary>
    public IReadOnlySet<string> SourceDirectories { get; init; } = new HashSet<string>();

    /// <summary>Gets whether the files are read back and compared.</summary>
    public bool Verify { get; init; }

    /// <summary>Gets whether the restore ends only when everything is on the disk, and so hears of what cannot be written there.</summary>
    /// <value>The default is true.</value>
    public bool Sync { get; init; } = true;

    /// <summary>Gets whether runs of zeros become holes.</summary>
    /// <value>The default is true.</value>
    public bool Sparse { get; init; } = true;

    /// <summary>Gets how many packs are read at once; each takes up to 16 MiB of memory.</summary>
    /// <value>The default is null: twice the number of processors, or one more than that number where no network is waited for; from 1 to 64.</value>
    public int? Workers { get; init => field = value is null or (>= 1 and <= 64) ? value : throw new ArgumentOutOfRangeException(nameof(value), value, "from 1 to 64"); }

    /// <summary>Gets what takes over the content of each new file, which it receives empty, by its path. Called by several threads.</summary>
    public Action<string, Node>? DeferContent { get; init; }

    /// <summary>Gets who is told what is done with each thing. Called by several threads.</summary>
    public Action<RestoreAction>? OnAction { get; init; }

    /// <summary>Gets who is told of what went wrong with single files. Called by several threads.</summary>
    public Action<FileIssue>? OnIssue { get; init; }
}
