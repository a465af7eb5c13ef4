using Holdfast.Protection.Images;

namespace Holdfast.DisasterRecovery;

/// <param name="Item">What the disk is, such as <c>db/data</c>.</param>
internal sealed record SafetyCopyRequest(string Device, string Item, bool HasFileSystem)
{
    public string? Cluster { get; init; }

    /// <summary>Gets the time to record; null for now. The disks of a stopped role share one.</summary>
    public DateTimeOffset? Time { get; init; }

    public IProgress<ImageProgress>? Progress { get; init; }
}
