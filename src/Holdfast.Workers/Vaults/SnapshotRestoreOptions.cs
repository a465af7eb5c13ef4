using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>What to restore of a snapshot, and where to.</summary>
internal sealed record SnapshotRestoreOptions
{
    public required string Target { get; init; }

    /// <summary>Gets the guard that runs before the first write. It throws to refuse.</summary>
    public required OverwriteGuard ConfirmOverwrite { get; init; }

    public IReadOnlyList<string> Includes { get; init; } = [];
    public IReadOnlyList<string> IncludesIgnoringCase { get; init; } = [];
    public IReadOnlyList<string> Excludes { get; init; } = [];
    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];
    public bool Verify { get; init; }
    public bool NoSparse { get; init; }
    public OverwriteMode Overwrite { get; init; }

    /// <summary>
    /// Gets whether owners go by name or by number. Null keeps numbers that are no other account here.
    /// </summary>
    public bool? OwnershipByName { get; init; }

    /// <inheritdoc cref="RestorePreflight.ReplacesSource"/>
    public bool ReplacesSource { get; init; }

    /// <summary>Gets what precedes a command in a hint, so that the command finds the vault.</summary>
    public string CommandPrefix { get; init; } = "";

    /// <summary>Gets how to restore the files inside an image; null to restore the image.</summary>
    public InsideImage? Inside { get; init; }

    public RestoreSelection Selection =>
        new()
        {
            Excludes = new(Excludes),
            ExcludesIgnoringCase = new(ExcludesIgnoringCase, ignoreCase: true),
            Includes = new(Includes),
            IncludesIgnoringCase = new(IncludesIgnoringCase, ignoreCase: true),
        };

    /// <summary>Gets the guard for deleting files that are not in the snapshot. Without one, nothing is deleted.</summary>
    public Action<Snapshot>? ConfirmDelete { get; init; }

    /// <summary>Gets what receives the actions of a dry run. Null for a real restore.</summary>
    public Action<RestoreAction>? DryRun { get; init; }

    /// <summary>Gets what receives the actions of a real restore.</summary>
    public Action<RestoreAction>? OnAction { get; init; }

    /// <summary>The first option that is set and does not apply to an image, as the CLI names it.</summary>
    public string? FileOption() =>
        Excludes.Count > 0 ? "--exclude"
        : ExcludesIgnoringCase.Count > 0 ? "--iexclude"
        : Includes.Count > 0 ? "--include"
        : IncludesIgnoringCase.Count > 0 ? "--iinclude"
        : ConfirmDelete is not null ? "--delete"
        : OwnershipByName == true ? "--ownership-by-name"
        : NoSparse ? "--no-sparse"
        : Overwrite != OverwriteMode.Always ? "--overwrite"
        : null;
}

/// <param name="inPlace">Whether the target is the original location.</param>
/// <param name="findConflict">Returns a file that the restore would overwrite, or null. It may read the whole target.</param>
internal delegate Task OverwriteGuard(Snapshot snapshot, bool inPlace, Func<Task<string?>> findConflict);

/// <summary>A restore that ran to its end: either <paramref name="Files"/> or <paramref name="Image"/> is set.</summary>
/// <param name="Failure">Set if some files could not be restored.</param>
/// <param name="Lack">Set if the snapshot lacks something that was asked for.</param>
internal sealed record RestoreOutcome(
    IReadOnlyList<string> Summary,
    RestoreSummaryLine? Files = null,
    ImageRestoreSummaryLine? Image = null,
    HoldfastException? Failure = null,
    HoldfastException? Lack = null
);
