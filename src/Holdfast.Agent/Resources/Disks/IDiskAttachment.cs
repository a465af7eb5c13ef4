namespace Holdfast.Agent.Resources.Disks;

/// <summary>Makes one kind of disk a device of the role's owner. It neither claims, reserves nor mounts it.</summary>
internal interface IDiskAttachment
{
    /// <summary>Returns the device's path, or null if <see cref="FindAsync"/> must look for it.</summary>
    Task<string?> AttachAsync(CancellationToken cancellationToken);

    /// <summary>Returns null if this node does not have the device.</summary>
    Task<string?> FindAsync(CancellationToken cancellationToken);

    /// <summary>Returns what is wrong with an attached device; null if nothing is.</summary>
    string? Check() => null;

    /// <summary>Idempotent. The next owner does not depend on it, so a failure is only reported.</summary>
    Task DetachAsync(CancellationToken cancellationToken);
}
