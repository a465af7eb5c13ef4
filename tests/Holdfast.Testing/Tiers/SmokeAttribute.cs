namespace Holdfast.Testing;

/// <summary>Adds a lab test to the gate, as a feature's normal path or its power cut.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmokeAttribute : Attribute;
