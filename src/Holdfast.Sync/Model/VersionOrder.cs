namespace Holdfast.Sync.Model;

/// <summary>How one version relates to another.</summary>
public enum VersionOrder
{
    Equal,

    /// <summary>It was derived from the other.</summary>
    Newer,

    /// <summary>The other was derived from it.</summary>
    Older,

    /// <summary>Each has a change that the other has not seen.</summary>
    Concurrent,
}
