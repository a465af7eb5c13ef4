namespace Holdfast.Configuration;

/// <summary>One thing wrong with a declaration.</summary>
/// <param name="Path">Where: <c>roles.orders.resources.data.device</c>.</param>
/// <param name="Message">What is wrong and what to do, one sentence.</param>
public sealed record SpecProblem(string Path, string Message);
