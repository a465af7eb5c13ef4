using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>What of a snapshot is restored: all but the excluded, or only the included.</summary>
public sealed record RestoreSelection
{
    /// <summary>Everything.</summary>
    public static RestoreSelection All { get; } = new();

    public PatternList Excludes { get; init; } = new([]);

    public PatternList ExcludesIgnoringCase { get; init; } = new([], ignoreCase: true);

    public PatternList Includes { get; init; } = new([]);

    public PatternList IncludesIgnoringCase { get; init; } = new([], ignoreCase: true);

    /// <summary>Gets the very paths that are restored; null, the default, when patterns say it.</summary>
    public PathSet? Only { get; init; }

    /// <summary>Gets directories that stay as they are in the target, whatever the user selected.</summary>
    public IReadOnlySet<string>? Untouched { get; init; }

    /// <summary>Gets whether the user left nothing out.</summary>
    public bool IsAll => Only is null && !HasExcludes && !HasIncludes;

    /// <exception cref="HoldfastException"><c>restore.selection</c>: both includes and excludes.</exception>
    public void Validate()
    {
        if (HasExcludes && HasIncludes) throw new HoldfastException(ErrorKind.Invalid, "restore.selection", "Includes and excludes cannot be combined.", "Use one of them.");
    }

    /// <summary>Whether a directory, or something below it, may be restored.</summary>
    public bool Reaches(string path) => Select(path) is not (false, false);

    /// <summary>Whether something is restored, and whether something below it may be.</summary>
    internal (bool IsSelected, bool Below) Select(string path)
    {
        if (Untouched?.Contains(path) == true) return (false, false);
        if (Only is not null) return Only.Select(path);
        if (HasExcludes)
        {
            var isSelected = !Excludes.Match(path).Matches && !ExcludesIgnoringCase.Match(path).Matches;
            return (isSelected, isSelected);
        }

        if (!HasIncludes) return (true, true);
        var exact = Include(path);
        if (!ByteText.HasEscapes(path)) return exact;

        // JSON cannot carry bytes that are not UTF-8, so the API names such a file as listings show it.
        var listed = Include(ByteText.ToPrintable(path));
        return (exact.IsSelected || listed.IsSelected, exact.Below || listed.Below);
    }

    private (bool IsSelected, bool Below) Include(string path)
    {
        var plain = Includes.Match(path);
        var ignoring = IncludesIgnoringCase.Match(path);
        return (plain.Matches || ignoring.Matches, plain.MayMatchBelow || ignoring.MayMatchBelow);
    }

    private bool HasExcludes => !Excludes.IsEmpty || !ExcludesIgnoringCase.IsEmpty;

    internal bool HasIncludes => !Includes.IsEmpty || !IncludesIgnoringCase.IsEmpty;
}
