using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Jobs;

/// <summary>
/// Reads the keys of a job and collects their problems, so that validation and workers use the same code. It never
/// throws: an invalid value is read as unset.
/// </summary>
public sealed class JobOptionsReader(string job, IReadOnlyDictionary<string, PropertyValue> properties)
{
    private readonly List<(string, string)> _errors = [];
    private readonly List<(string, string)> _valueProblems = [];

    public string Job => job;

    /// <summary>Gets the missing and contradictory keys. They make any declaration invalid.</summary>
    public IReadOnlyList<(string Property, string Message)> Errors => _errors;

    /// <summary>Gets the invalid values. Only new and changed jobs are refused for them, so stored jobs still load.</summary>
    public IReadOnlyList<(string Property, string Message)> ValueProblems => _valueProblems;

    /// <summary>Gets the first problem that prevents a run. A relative path or an unknown choice does not.</summary>
    public HoldfastException? Failure { get; private set; }

    public bool Has(string key) => properties.ContainsKey(key);

    public string? Text(string key) => properties.GetValueOrDefault(key)?.Text;

    public IReadOnlyList<string> List(string key) =>
        properties.GetValueOrDefault(key)?.Items ?? (Text(key) is { } single ? [single] : []);

    /// <summary>A list that selects everything when it is left out. An unset template variable must not do the same.</summary>
    public IReadOnlyList<string> Selection(string key)
    {
        var items = List(key);
        if (Has(key) && (items.Count == 0 || items.Contains("")))
            Refuse(key, "cannot be empty. To select everything, remove it.");
        return items;
    }

    public IReadOnlyDictionary<string, string> Map(string key) =>
        properties.GetValueOrDefault(key)?.Entries ?? ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Reports a key that is missing or empty.</summary>
    public void Require(string key, string reason)
    {
        if (
            properties.GetValueOrDefault(key)
            is null
                or { Text: "" or null, Items: null or { IsEmpty: true }, Entries: null }
        )
            _errors.Add((key, $"is missing; {reason}."));
    }

    public string Required(string key, string reason)
    {
        Require(key, reason);
        if (Text(key) is null)
            Failure ??= new HoldfastException(
                ErrorKind.Invalid,
                "worker.property-missing",
                $"Job {job} is missing the key {key}.",
                "Add it to the job's configuration."
            );
        return Text(key) ?? "";
    }

    public string? Path(string key)
    {
        CheckAbsolute(key, List(key));
        return Text(key);
    }

    public string RequiredPath(string key, string reason)
    {
        CheckAbsolute(key, List(key));
        return Required(key, reason);
    }

    /// <summary>Reads an absolute path, or the reference of a sealed password.</summary>
    public string RequiredPasswordFile(string key, string reason) =>
        SealedPassword.IsReference(Text(key)) ? Required(key, reason) : RequiredPath(key, reason);

    public string? Choice(string key, params IReadOnlyList<string> choices)
    {
        if (Text(key) is { } text && !choices.Contains(text))
            Report(key, $"is '{text}'; it must be {string.Join(" or ", choices)}.");
        return Text(key);
    }

    /// <summary>Reads a boolean that is off by default.</summary>
    public bool Switch(string key) => Choice(key, "on", "off") == "on";

    /// <summary>Reads a value with a parser that throws <see cref="HoldfastException"/>.</summary>
    public T? Parse<T>(string key, Func<string, T> parse) =>
        Text(key) is { } text ? Try(key, () => parse(text)) : default;

    /// <summary>Reports what <paramref name="read"/> throws as a problem of the key.</summary>
    public T? Try<T>(string key, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (HoldfastException error)
        {
            Report(key, error.Hint is { } hint ? $"{error.Message} {hint}" : error.Message);
            Failure ??= error;
            return default;
        }
    }

    public void CheckAbsolute(string key, IEnumerable<string> paths)
    {
        foreach (var path in paths.Where(path => !path.StartsWith('/')))
            Report(
                key,
                new HoldfastException(
                    ErrorKind.Invalid,
                    "worker.path-relative",
                    $"is '{path}'; it must be an absolute path, the same on every node."
                ).Message
            );
    }

    /// <summary>Adds one of the <see cref="ValueProblems"/>.</summary>
    public void Report(string key, string message) => _valueProblems.Add((key, message));

    /// <summary>Adds one of the <see cref="Errors"/>, which also prevents a run.</summary>
    public void Refuse(string key, string message)
    {
        _errors.Add((key, message));
        Failure ??= new HoldfastException(
            ErrorKind.Invalid,
            "worker.property-invalid",
            $"Job {job}: {key} {message}",
            "Correct the job's configuration."
        );
    }

    /// <summary>Refuses those of the keys that are set.</summary>
    public void RefuseAny(string message, params string[] keys)
    {
        foreach (var key in keys.Where(Has))
            Refuse(key, message);
    }
}
