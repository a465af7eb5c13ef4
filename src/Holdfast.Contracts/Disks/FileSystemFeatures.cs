namespace Holdfast.Contracts.Disks;

/// <summary>What a new file system gets so that a disk's mount options work.</summary>
public sealed record FileSystemFeatures
{
    /// <summary>Gets options for mkfs.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Gets the quotas of ext4, as tune2fs names them.</summary>
    public IReadOnlyList<string> Quotas { get; init; } = [];

    /// <summary>Gets the subvolume of btrfs that holds the files, without a leading slash.</summary>
    public string? Subvolume { get; init; }

    /// <summary>Gets the mount options that cannot work with it.</summary>
    public IReadOnlyList<string> UnusableOptions { get; init; } = [];
}
