namespace Holdfast.Protection.Databases.Files;

/// <summary>What a file backup saw outside its databases.</summary>
internal enum OtherFiles
{
    /// <summary>No regular files.</summary>
    None,

    /// <summary>Nothing had changed since the backup began.</summary>
    Quiet,

    /// <summary>Something had changed, or may have.</summary>
    InUse,
}
