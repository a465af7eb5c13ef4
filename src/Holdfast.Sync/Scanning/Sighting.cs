namespace Holdfast.Sync.Scanning;

/// <summary>What a walk of the parent directory says about a path.</summary>
internal enum Sighting
{
    /// <summary>There was no walk.</summary>
    None,

    /// <summary>It saw exactly this name, and descends into it.</summary>
    Listed,

    Unlisted,
}
