namespace Holdfast.Contracts.Nodes;

/// <summary>Something that a node lacks for a restored resource, such as a program, an account or a device.</summary>
/// <param name="Key">The resource's key that names it.</param>
/// <param name="Message">The nodes, the cause and the next step.</param>
public sealed record RestoreProblem(string Role, string Resource, string Key, string Message);
