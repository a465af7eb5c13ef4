using Holdfast.Cluster;

namespace Holdfast.Configuration;

/// <summary>Makes one error of many mistakes, each on its own line: people want to mend them all at once.</summary>
public static class DeclarationErrors
{
    /// <summary>The error for a file.</summary>
    public static HoldfastException Of(IEnumerable<DeclarationProblem> problems) =>
        Of([.. problems.Select(one => (one.ToString(), new InvalidKey(one.Path, one.Message)))]);

    /// <summary>The error for a role that did not come from a file, and for what nodes found.</summary>
    public static HoldfastException Of(IEnumerable<SpecProblem> problems) =>
        Of([.. problems.Select(one => ($"{one.Path}: {one.Message}", new InvalidKey(one.Path, one.Message)))]);

    /// <summary>The message for an invalid name.</summary>
    public static string InvalidName(string kind, string name) => $"'{name}' is not a valid {kind} name; use 1 to 63 of a-z, 0-9 and '-', starting and ending with a letter or digit.";

    private static HoldfastException Of((string Line, InvalidKey Key)[] problems)
    {
        string[] all = [.. problems.Select(one => one.Line)];
        return new HoldfastException(ErrorKind.Invalid, "declaration.invalid",
            all.Length == 1 ? $"The configuration has an error. Nothing was changed.\n  {all[0]}"
                : $"The configuration has {all.Length} errors. Nothing was changed.\n  {string.Join("\n  ", all)}",
            details: new(InvalidKeys: [.. problems.Select(one => one.Key)]));
    }
}
