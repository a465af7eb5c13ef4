using System.Globalization;

namespace Holdfast.Workers.FleetClient;

/// <summary>Lines of <c>KEY VALUE</c>, the form of the machine protocol and of a machine's files.</summary>
internal sealed class KeyValueLines(string text)
{
    private readonly ILookup<string, string> _values = text.Split('\n')
        .Select(line => line.TrimEnd('\r').Split(' ', 2))
        .Where(parts => parts is [_, { Length: > 0 }])
        .ToLookup(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

    /// <summary>Gets the first value of a key.</summary>
    public string? this[string key] => _values[key].FirstOrDefault();

    public IEnumerable<string> All(string key) => _values[key];

    public int? Number(string key) =>
        int.TryParse(this[key], CultureInfo.InvariantCulture, out var value) ? value : null;
}
