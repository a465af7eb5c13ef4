using System.Text.RegularExpressions;
using Holdfast.Cluster;

namespace Holdfast.Configuration;

/// <summary>Makes one error of many mistakes, each on its own line: people want to mend them all at once.</summary>
public static partial class DeclarationErrors
{
    /// <summary>The error for a file.</summary>
    public static HoldfastException Of(IEnumerable<DeclarationProblem> problems) =>
        Of([.. problems.Select(one => (one.ToString(), new InvalidKey(one.Path, one.Message)))]);

    /// <summary>The error for a role that did not come from a file, and for what nodes found.</summary>
    public static HoldfastException Of(IEnumerable<SpecProblem> problems) =>
        Of([.. problems.Select(one => ($"{one.Path}: {one.Message}", new InvalidKey(one.Path, one.Message)))]);

    /// <summary>Names the file in a node's error. A node gets only the text, which it calls "declaration".</summary>
    public static HoldfastException InFile(HoldfastException error, string file)
    {
        var named = InFile(error.Message, file);
        return new(error.Kind, error.Code, named == error.Message ? $"{file}: {named}" : named, error.Hint, error);
    }

    /// <summary>Names the file in the positions that begin the lines of a node's message.</summary>
    public static string InFile(string message, string file) => UnnamedFile().Replace(message, _ => file);

    [GeneratedRegex("(?<=^ *)declaration(?=:)", RegexOptions.Multiline)]
    private static partial Regex UnnamedFile();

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
