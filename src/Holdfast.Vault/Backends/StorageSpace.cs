namespace Holdfast.Vault.Backends;

/// <summary>The file system that a vault is on. Other files may use it too.</summary>
/// <param name="FreeBytes">The space that is left for the vault.</param>
public sealed record StorageSpace(long FreeBytes, long TotalBytes);
