namespace Holdfast.Simulation.Protection.Oracle;

internal enum SourceKind
{
    Directory,
    Disks,
    Database,
}

/// <summary>Data that an administrator wants back.</summary>
internal sealed class Source(string name, SourceKind kind, string path)
{
    public string Name => name;

    public SourceKind Kind => kind;

    public bool IsDatabase => kind == SourceKind.Database;

    public IReadOnlyList<string> Paths { get; set; } = [path];

    /// <summary>Gets or sets how often its file system or database was replaced.</summary>
    public int Generation { get; set; }

    /// <summary>Gets or sets the log segment that a database is writing.</summary>
    public long Segment { get; set; } = 1;

    /// <summary>Gets or sets the first segment in a database's spool.</summary>
    public long Spooled { get; set; } = 1;

    public Lineage Lineage { get; } = new();

    public DateTimeOffset UnreadableUntil { get; set; }

    /// <summary>Gets or sets until when the disk below it is not mounted.</summary>
    public DateTimeOffset UnmountedUntil { get; set; }

    public bool IsEncrypted { get; set; }

    /// <summary>Gets or sets whether an administrator has accepted its encryption.</summary>
    public bool IsAccepted { get; set; }

    public override string ToString() => name;
}
