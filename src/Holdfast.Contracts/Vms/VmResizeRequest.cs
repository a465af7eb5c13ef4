namespace Holdfast.Contracts.Vms;

/// <param name="SizeBytes">The new size: a multiple of 4 KiB, and not less than the present one.</param>
/// <param name="Disk">The path of the disk, as declared. It can be omitted if there is only one.</param>
public sealed record VmResizeRequest(long SizeBytes, string? Disk = null);
