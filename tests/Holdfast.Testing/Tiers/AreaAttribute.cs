namespace Holdfast.Testing;

/// <summary>Gives a test its <see cref="Area"/>. One on a method replaces the one on its class.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class AreaAttribute(string name) : Attribute
{
    public string Name => name;
}
