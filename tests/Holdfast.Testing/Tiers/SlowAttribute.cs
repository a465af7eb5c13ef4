namespace Holdfast.Testing;

/// <summary>Keeps a campaign or a slow variant out of the gate. It runs with its area.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SlowAttribute : Attribute;
