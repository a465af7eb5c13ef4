namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>A shared volume that is attached to the node.</summary>
/// <param name="Id">What the cluster calls it: <c>ROLE/RESOURCE</c>.</param>
/// <param name="Folder">Where it is mounted.</param>
/// <param name="Device">Its device as its role names it: <c>UUID=…</c> or a path.</param>
public sealed record AttachedVolume(string Id, string Folder, string Device)
{
    /// <summary>Gets where its disk is mounted, if that is not <see cref="Folder"/>.</summary>
    public string? DiskFolder { get; init; }
}
