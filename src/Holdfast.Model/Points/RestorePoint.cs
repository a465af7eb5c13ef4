namespace Holdfast.Model.Points;

/// <summary>What the model knows of one snapshot in one vault.</summary>
/// <param name="Host">The name of its job, or of its database.</param>
public sealed record RestorePoint(string Id, DateTimeOffset Time, string Host)
{
    public PointType Type { get; init; }

    /// <summary>Gets its paths, in ordinal order.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Gets who made it, as <see cref="Owners"/> writes it; null if the snapshot does not say.</summary>
    public string? Owner { get; init; }

    /// <summary>Gets whether a job made it, and not a command or restic.</summary>
    public bool IsFromJob { get; init; }

    /// <summary>Gets the name and ID of each database or file system in it (ADR 151).</summary>
    public IReadOnlyList<(string Name, string Id)> Data { get; init; } = [];

    public bool IsHeld { get; init; }

    /// <summary>Gets the recovery that depends on it.</summary>
    public string? PinnedBy { get; init; }

    /// <summary>Gets whether a recovery saved it before erasing a disk.</summary>
    public bool IsSafetyCopy { get; init; }

    /// <summary>Gets whether it is incomplete, or was repaired.</summary>
    public bool LacksData { get; init; }

    /// <summary>Gets the sources whose data the backup missed altogether.</summary>
    public IReadOnlyList<string> MissedSources { get; init; } = [];

    /// <summary>Gets whether it needs data that the vault has lost, or has failed a test restore.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Gets whether a recovery has gone back to before it.</summary>
    public bool IsAbandoned { get; init; }

    public Suspicion? Suspicion { get; init; }

    /// <summary>Gets the <see cref="Suspicion.Since"/> of the latest change that had been accepted.</summary>
    public DateTimeOffset? AcceptedChange { get; init; }

    /// <summary>Gets the dropouts that nobody had accepted; null if its maker does not record them.</summary>
    public IReadOnlyList<Dropout>? Dropouts { get; init; }

    public bool IsSound => !LacksData && !IsDamaged;

    /// <summary>Gets whether it is a base backup by a job of a release that did not record owners.</summary>
    public bool HasUnknownOwner => this is { Type: PointType.BaseBackup, Owner: null, IsFromJob: true };
}
