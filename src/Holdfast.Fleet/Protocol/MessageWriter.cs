using System.Globalization;
using System.Text;

namespace Holdfast.Fleet.Protocol;

/// <summary>Writes the <c>KEY VALUE</c> lines of the machine protocol.</summary>
internal sealed class MessageWriter
{
    private readonly StringBuilder _text = new();

    /// <exception cref="HoldfastException">The value has a control character, which could add a key.</exception>
    public MessageWriter Add(string key, string? value)
    {
        if (value is null)
            return this;
        if (value.Any(char.IsControl))
            throw FleetErrors.Invalid($"{key}: must not contain a line break or another control character.");
        _text.Append(key).Append(' ').Append(value).Append('\n');
        return this;
    }

    public MessageWriter Add(string key, long? value) => Add(key, value?.ToString(CultureInfo.InvariantCulture));

    public MessageWriter AddAll(string key, IEnumerable<string> values) =>
        values.Aggregate(this, (writer, value) =>
            string.IsNullOrEmpty(value) ? throw FleetErrors.Invalid($"{key}: is empty.") : writer.Add(key, value)
        );

    public override string ToString() => _text.ToString();
}
