namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>What a file backup may use besides btrfs snapshots.</summary>
/// <param name="UsesLvm">Whether <see cref="TreeSource.Auto"/> also takes LVM snapshots.</param>
/// <param name="Freezer">Makes the snapshots of several volumes one instant; null takes them one after another.</param>
public sealed record SnapshotMethods(bool UsesLvm = false, IDiskFreezer? Freezer = null);
