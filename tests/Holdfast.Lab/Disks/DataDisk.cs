namespace Holdfast.Lab.Disks;

/// <summary>A host's second disk. Like the first, it loses unflushed writes in a power cut.</summary>
/// <param name="MountPoint">Where it is mounted. Its root gets the owner of the directory that it hides.</param>
/// <param name="Bytes">Its size. The image is sparse.</param>
public sealed record DataDisk(string MountPoint, long Bytes);
