using System.Reflection;
using System.Text.RegularExpressions;

namespace Holdfast.Profile;

/// <summary>
/// A line of the profile is a type, a method's name and the method's type arguments, as words. A type is
/// <c>ASSEMBLY!NAME</c> followed by its type arguments, or <c>[]</c> followed by the type of an array's elements.
/// </summary>
internal static partial class ProfileNames
{
    public const string Array = "[]";

    public static string LineOf(MethodBase method) =>
        string.Join(
            ' ',
            [
                .. WordsOf(method.DeclaringType!),
                WithoutNumbers(method.Name),
                .. method.IsGenericMethod ? method.GetGenericArguments().SelectMany(WordsOf) : [],
            ]
        );

    /// <param name="name">The full name, with a plus sign before a nested type.</param>
    public static string OfType(string? assembly, string name) => $"{assembly}!{WithoutNumbers(name)}";

    /// <summary>Drops the numbers of lambdas and state machines, which change with every edit of their class.</summary>
    public static string WithoutNumbers(string name) => GeneratedNumber().Replace(name, "");

    private static IEnumerable<string> WordsOf(Type type) =>
        type.IsSZArray
            ? [Array, .. WordsOf(type.GetElementType()!)]
            : [OfType(type.Assembly.GetName().Name, NameOf(type)), .. type.GenericTypeArguments.SelectMany(WordsOf)];

    private static string NameOf(Type type) =>
        type.DeclaringType is { } outer ? $"{NameOf(outer)}+{type.Name}"
        : type.Namespace is { } space ? $"{space}.{type.Name}"
        : type.Name;

    [GeneratedRegex(@"(?<=>[bd]__|DisplayClass|\|)[\d_]+")]
    private static partial Regex GeneratedNumber();
}
