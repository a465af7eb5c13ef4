namespace Holdfast.Configuration;

/// <summary>A property that a resource type knows.</summary>
/// <param name="Name">Its key.</param>
/// <param name="Shape">Whether it is a text, a list or a map.</param>
/// <param name="Required">Whether it must be given.</param>
/// <param name="Help">One sentence with units, default and bounds.</param>
/// <param name="InPlace">Whether a change takes effect without a restart of the resource.</param>
public sealed record PropertyRule(string Name, PropertyShape Shape, bool Required, string Help, bool InPlace = false);

/// <summary>The shape of a property's value.</summary>
public enum PropertyShape
{
    /// <summary>One text.</summary>
    Text,

    /// <summary>A list of texts; one text is taken as a command line and split at spaces.</summary>
    List,

    /// <summary>A list of texts with spaces in them; one text is a list of one.</summary>
    Phrases,

    /// <summary>A map of texts.</summary>
    Map,
}
