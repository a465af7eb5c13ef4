using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Cluster.Naming;

/// <summary>The name of a node; see <see cref="EntityName"/> for its shape.</summary>
public readonly record struct NodeName : IComparable<NodeName>
{
    private readonly int _hash; // One plan looks names up tens of thousands of times.

    /// <summary>Creates the name.</summary>
    /// <exception cref="HoldfastException">Code <c>name.invalid</c>.</exception>
    public NodeName(string value)
    {
        Value = EntityName.Require(Normalize(value), "node");
        _hash = Value.GetHashCode(StringComparison.Ordinal);
    }

    /// <summary>Gets the text of the name.</summary>
    public string Value { get; }

    /// <summary>Node names ignore case, as host names do. A text that is no node name is returned as it is.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Normalize(string? text) =>
        text.AsSpan().ContainsAnyInRange('A', 'Z') && text!.ToLowerInvariant() is var lower && EntityName.IsValid(lower) ? lower : text;

    /// <inheritdoc/>
    public int CompareTo(NodeName other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public bool Equals(NodeName other) => _hash == other._hash && Value == other.Value;

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
