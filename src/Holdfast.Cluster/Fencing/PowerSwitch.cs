using System.Collections.Immutable;

namespace Holdfast.Cluster.Fencing;

/// <summary>What switches a node's machine off from outside: a fence agent as Pacemaker uses them (ClusterLabs, fence-agents), and its options.</summary>
/// <param name="Agent">The program, such as <c>fence_ipmilan</c>.</param>
/// <param name="Options">What it is told beside the action and the password, such as <c>ip=10.0.0.7</c>.</param>
public sealed record PowerSwitch(string Agent, ImmutableArray<KeyValuePair<string, string>> Options)
{
    /// <summary>The most characters of a power switch as a text.</summary>
    public const int Longest = 500;

    /// <summary>The most characters of its password.</summary>
    public const int LongestPassword = 200;

    private const string Prefix = "fence_";

    /// <summary>Reads <c>fence_ipmilan ip=10.0.0.7 username=admin lanplus=1</c>.</summary>
    /// <param name="text">The agent, then its options with spaces between them.</param>
    /// <param name="problem">What is wrong with it, as the end of a sentence; null when nothing is.</param>
    /// <returns>The switch; null when something is wrong.</returns>
    public static PowerSwitch? Read(string text, out string? problem)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        problem = text.Length > Longest ? $"has {text.Length} characters; the limit is {Longest}."
            : text.Any(char.IsControl) ? "must be one line without control characters."
            : words is not [var first, ..] || !IsAgent(first) ? $"is '{FenceSecrets.Mask(text)}'; it must begin with a fence agent, such as fence_ipmilan, followed by its options as NAME=VALUE."
            : words.Skip(1).Select(WhyNot).FirstOrDefault(wrong => wrong is not null);
        return problem is null ? new(words[0], [.. words.Skip(1).Select(word => word.Split('=', 2)).Select(pair => KeyValuePair.Create(pair[0], pair[1]))]) : null;
    }

    /// <summary>What the agent reads from its standard input: never its command line, which everybody on the machine can see.</summary>
    public string Request(string action, string? password) =>
        string.Concat([$"action={action}\n", .. Options.Select(option => $"{option.Key}={option.Value}\n"), .. password is null ? (string[])[] : [$"password={password}\n"]]);

    /// <inheritdoc/>
    public bool Equals(PowerSwitch? other) => other is not null && Agent == other.Agent && Options.SequenceEqual(other.Options);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Agent, Options.Length);

    // The name of a program of the system, never a path: what runs as root is what root has installed.
    private static bool IsAgent(string name) => name.StartsWith(Prefix, StringComparison.Ordinal) && name.Length > Prefix.Length && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');

    private static string? WhyNot(string option) => option.Split('=', 2) switch
    {
        not [{ Length: > 0 }, _] => $"has the invalid option '{option}'; use NAME=VALUE.",
        ["action" or "option", _] => "must not set an action; Holdfast chooses it.",
        // Everybody who may look at the cluster sees these.
        [var name, _] when name.Contains("passw", StringComparison.OrdinalIgnoreCase) && !name.EndsWith("_script", StringComparison.Ordinal) => $"contains {name}, which would be visible to all viewers; set powerPassword instead.",
        _ => null,
    };
}
