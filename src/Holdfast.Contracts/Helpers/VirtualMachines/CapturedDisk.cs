namespace Holdfast.Contracts.Helpers.VirtualMachines;

/// <summary>A guest's disk at the instant of a capture.</summary>
/// <param name="Export">The NBD export with the disk as the guest saw it.</param>
/// <param name="Changes">The NBD metadata context with the changes since the requested checkpoint; null if unknown.</param>
public sealed record CapturedDisk(string Path, string Format, string Export, string? Changes);
