namespace Holdfast.Testing;

/// <summary>A check found two owners, a lost write or different data. The test is never rerun.</summary>
public sealed class SafetyViolationException(string message, Exception? inner = null) : Exception(message, inner);
