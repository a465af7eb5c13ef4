using Holdfast.Configuration;

namespace Holdfast.Contracts.Nodes;

/// <summary>A type of resource: what a declaration may say of one.</summary>
/// <param name="Name">The name.</param>
/// <param name="Properties">Its properties.</param>
public sealed record ResourceTypeInfo(string Name, IReadOnlyList<ResourcePropertyInfo> Properties)
{
    /// <summary>Describes a type.</summary>
    public static ResourceTypeInfo Of(string name, IEnumerable<PropertyRule> properties) => new(name, [.. properties.Select(rule => new ResourcePropertyInfo(rule.Name, rule.Shape.ToString().ToLowerInvariant(), rule.Required, rule.InPlace, rule.Help))]);
}

/// <summary>One property of a type of resource.</summary>
/// <param name="Name">Its key in declarations.</param>
/// <param name="Shape"><c>text</c>, <c>list</c> or <c>map</c>.</param>
/// <param name="Required">Whether it must be given.</param>
/// <param name="InPlace">Whether a change of it restarts nothing.</param>
/// <param name="Help">What it is, with its default and bounds.</param>
public sealed record ResourcePropertyInfo(string Name, string Shape, bool Required, bool InPlace, string Help);
