namespace Holdfast.Contracts.Vms;

/// <summary>An IP address of a guest, and the name of its interface there.</summary>
public sealed record VmAddress(string Interface, string Address);
