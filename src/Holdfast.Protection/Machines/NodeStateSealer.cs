namespace Holdfast.Protection.Machines;

/// <summary>Encrypts a node's secrets for a machine backup.</summary>
/// <param name="RecoveryKey">The fingerprint of the key that can decrypt them.</param>
public sealed record NodeStateSealer(string RecoveryKey, Func<byte[], byte[]> Seal);
