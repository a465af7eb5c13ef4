using Holdfast.Cluster.Roles;

namespace Holdfast.Contracts.Jobs;

/// <summary>Turns typed options back into the keys of a job. Unset values are left out.</summary>
public sealed class JobOptionsWriter(JobKind kind)
{
    private readonly OrderedDictionary<string, PropertyValue> _properties = new()
    {
        ["run"] = PropertyValue.Of(kind.Name),
    };

    public JobKind Kind => kind;

    public IReadOnlyDictionary<string, PropertyValue> Properties => _properties;

    internal JobOptionsWriter Add(string key, string? text) => Set(key, text is null ? null : PropertyValue.Of(text));

    internal JobOptionsWriter Add(string key, bool isOn) => Add(key, isOn ? "on" : null);

    internal JobOptionsWriter Add(string key, IReadOnlyList<string>? items) =>
        Set(key, items is { Count: > 0 } ? PropertyValue.Of(items) : null);

    internal JobOptionsWriter Add(string key, IReadOnlyDictionary<string, string> entries) =>
        Set(key, PropertyValue.Of(entries));

    private JobOptionsWriter Set(string key, PropertyValue? value)
    {
        if (value is not null)
            _properties.Add(key, value);
        return this;
    }
}

/// <summary>Options that the management service declares as a job.</summary>
public interface IWritableJob
{
    JobOptionsWriter Write();
}
