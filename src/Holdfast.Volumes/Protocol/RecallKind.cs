namespace Holdfast.Volumes.Protocol;

internal enum RecallKind
{
    /// <summary>Drop the file's attributes and a name in it, which are about to change.</summary>
    Metadata = 0,

    /// <summary>Drop the file's pages, which have changed.</summary>
    Pages = 1,

    /// <summary>Raise the size of an open file, which has grown.</summary>
    Size = 2,

    /// <summary>Follow a directory, which has been renamed.</summary>
    Location = 3,

    /// <summary>Give up the file's mapping claim, unless a mapping has written.</summary>
    Mapping = 4,

    /// <summary>Fetch the attributes of an open file, which may have shrunk or have new permissions.</summary>
    Refresh = 5,
}
