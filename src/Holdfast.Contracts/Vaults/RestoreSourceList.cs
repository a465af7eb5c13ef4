namespace Holdfast.Contracts.Vaults;

/// <param name="Sources">At most 100, the most recently backed up first.</param>
/// <param name="Truncated">Whether more match.</param>
public sealed record RestoreSourceList(IReadOnlyList<RestoreSource> Sources, bool Truncated)
{
    public const int Limit = 100;
}
