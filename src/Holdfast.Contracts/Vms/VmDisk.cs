namespace Holdfast.Contracts.Vms;

/// <param name="SizeBytes">The size that the guest sees.</param>
public sealed record VmDisk(string Path, string Format, long SizeBytes);
