namespace Holdfast.Sync.Model;

/// <summary>
/// The versions at which the two parts of an entry last changed. An empty one stands for the entry's own version. That
/// is always safe: a part that looks newer than it is can only cause a conflict.
/// </summary>
/// <param name="Content">Of the content and the mtime.</param>
/// <param name="Access">Of the mode, the owner, the ACLs and the other extended attributes.</param>
public readonly record struct PartVersions(VersionVector Content, VersionVector Access);
