using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

/// <summary>A directory as it was found. One that moves is forgotten and found again.</summary>
internal sealed class WatchedDirectory(SyncPath path, WatchedDirectory? parent)
{
    public SyncPath Path => path;

    public WatchedDirectory? Parent => parent;

    public HashSet<WatchedDirectory>? Children { get; set; }

    /// <summary>Gets or sets the notifier's key, or null if the directory has no watch.</summary>
    public string? Key { get; set; }

    public DirectoryIdentity Identity { get; set; }
}

internal readonly record struct DirectoryIdentity(ulong Device, ulong Inode, ulong Mount);
