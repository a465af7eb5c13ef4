using System.Globalization;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>A property of a recovery resource and the command-line option that it becomes.</summary>
internal sealed record RecoveryKey(string Name, string Help)
{
    /// <summary>Gets the option; null if the type passes the value in another way.</summary>
    public string? Option { get; init; } = $"--{Name}";

    public PropertyShape Shape { get; init; } = PropertyShape.Text;

    public bool IsRequired { get; init; }

    /// <summary>Gets whether it is a boolean, whose option takes no value.</summary>
    public bool IsFlag { get; private init; }

    /// <summary>Gets whether it names a file that must exist before the resource starts.</summary>
    public bool IsInputFile { get; private init; }

    public bool AcceptsSealedPassword { get; init; }

    /// <summary>Gets whether it decides which data is recovered, so that existing state depends on it.</summary>
    public bool SelectsData { get; init; }

    /// <summary>Gets what a value must be if it is invalid, or else null.</summary>
    public Func<string, string?> Requirement { get; init; } = _ => null;

    /// <summary>Gets the record format from which nodes know it; null if all that know its type do.</summary>
    public int? SinceFormat { get; init; }

    public PropertyRule Rule => new(Name, Shape, IsRequired, Help);

    public static RecoveryKey Flag(string name, string help) =>
        new(name, help) { IsFlag = true, Requirement = text => Booleans.Parse(text) is null ? "yes or no" : null };

    public static RecoveryKey Directory(string name, string help) =>
        new(name, help) { Requirement = text => IsPlainPath(text) ? null : "an absolute path without . or .., not /" };

    public static RecoveryKey File(string name, string help) => Directory(name, help) with { IsInputFile = true };

    public static RecoveryKey Choice(string name, string help, params string[] choices) =>
        new(name, help) { Requirement = text => choices.Contains(text) ? null : string.Join(" or ", choices) };

    public static RecoveryKey Number(string name, string help, ulong least, ulong most) =>
        new(name, help)
        {
            Requirement = text =>
                ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && number >= least
                && number <= most
                    ? null
                    : $"a number from {least} to {most}",
        };

    /// <summary>A key whose value is a positional argument, which must not look like an option.</summary>
    public static RecoveryKey Argument(string name, string help) =>
        new(name, help)
        {
            Option = null,
            SelectsData = true,
            Requirement = text => text.StartsWith('-') ? "a name that does not start with '-'" : null,
        };

    public bool IsSealedPassword(string value) => AcceptsSealedPassword && SealedPassword.IsReference(value);

    public bool IsSet(ResourceSpec resource) =>
        IsFlag ? Booleans.Parse(resource.Text(Name)) == true : ValuesOf(resource).Any();

    public bool Differs(ResourceSpec one, ResourceSpec other) =>
        IsFlag ? IsSet(one) != IsSet(other) : !ValuesOf(one).SequenceEqual(ValuesOf(other));

    public IEnumerable<string> ValuesOf(ResourceSpec resource) =>
        Shape == PropertyShape.Map ? resource.Map(Name).Values : resource.Phrases(Name);

    /// <summary>Each value is joined to its option, so that it is never taken for another option.</summary>
    public IEnumerable<string> ArgumentsOf(ResourceSpec resource) =>
        Option is null || !IsSet(resource) ? []
        : IsFlag ? [Option]
        : Shape == PropertyShape.Map ? resource.Map(Name).Select(entry => $"{Option}={entry.Key}={entry.Value}")
        : ValuesOf(resource).Select(value => $"{Option}={value}");

    public IEnumerable<string> Validate(ResourceSpec resource)
    {
        if (IsRequired && !IsSet(resource))
            yield return $"is empty. {Help}";
        foreach (var value in ValuesOf(resource))
        {
            if (value.Length == 0 || value.Any(char.IsControl))
                yield return "has an empty value or a control character.";
            else if (!IsSealedPassword(value) && Requirement(value) is { } requirement)
                yield return $"is '{value}'; it must be {requirement}.";
        }
    }

    // Paths are compared as text, so each has only one spelling.
    private static bool IsPlainPath(string text) =>
        text.TrimEnd('/').Split('/') is ["", _, ..] parts && parts[1..].All(part => part is not ("" or "." or ".."));
}
