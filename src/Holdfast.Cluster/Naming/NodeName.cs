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

    /// <summary>
    /// Reduces a host name to a node name, as a join does: the first label, in lower case. Any other text, such as an
    /// IP address, is returned as it is.
    /// </summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Normalize(string? text)
    {
        if (text is null || (!text.Contains('.') && !text.AsSpan().ContainsAnyInRange('A', 'Z'))) return text;
        var labels = text.ToLowerInvariant().Split('.');
        return labels.All(EntityName.IsValid) && !labels[^1].All(char.IsAsciiDigit) ? labels[0] : text;
    }

    /// <inheritdoc/>
    public int CompareTo(NodeName other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public bool Equals(NodeName other) => _hash == other._hash && Value == other.Value;

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
