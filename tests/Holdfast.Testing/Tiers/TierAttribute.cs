namespace Holdfast.Testing;

/// <summary>Gives a test its <see cref="Tier"/>. One on a method replaces the one on its class.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class TierAttribute(string name) : Attribute
{
    public string Name => name;
}
