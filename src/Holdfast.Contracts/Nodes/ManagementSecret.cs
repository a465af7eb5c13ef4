namespace Holdfast.Contracts.Nodes;

/// <summary>A secret that the management service keeps encrypted in the cluster store.</summary>
/// <param name="Value">The secret; null if there is none.</param>
public sealed record ManagementSecret(string? Value)
{
    public override string ToString() => nameof(ManagementSecret);
}
