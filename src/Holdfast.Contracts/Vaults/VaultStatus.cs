namespace Holdfast.Contracts.Vaults;

/// <summary>The result of the last probe of a registered vault.</summary>
public enum VaultStatus
{
    /// <summary>It has not been probed yet, or its node is too old to probe it.</summary>
    Unknown,

    Reachable,

    /// <summary>It is missing, or its server or node does not answer.</summary>
    Unreachable,
}
