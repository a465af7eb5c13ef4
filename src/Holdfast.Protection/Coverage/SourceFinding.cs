namespace Holdfast.Protection.Coverage;

/// <summary>A source from which a backup saved no data.</summary>
/// <param name="Path">The absolute path of the source.</param>
/// <param name="Reason">The cause, worded to follow the path in a sentence.</param>
/// <param name="IsMissed">Whether the backup fails because of it. Otherwise it is a warning.</param>
public sealed record SourceFinding(string Path, string Reason, bool IsMissed)
{
    /// <summary>Gets the next step, without a full stop, if allowing an empty source is not the remedy.</summary>
    public string? Advice { get; init; }

    /// <summary>A source that does not exist.</summary>
    public static SourceFinding Missing(string path) => new(path, "is missing or inaccessible", IsMissed: true);

    public static SourceFinding Unmounted(Model.Points.Dropout mount) =>
        new(mount.Path, mount.Reason, IsMissed: true)
        {
            Advice = "Mount it. If it is gone on purpose, exclude it, remove the mount point or accept the change",
        };

    /// <inheritdoc/>
    public override string ToString() => $"{Path} {Reason}";
}
