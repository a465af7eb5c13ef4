using System.Text.RegularExpressions;

namespace Holdfast.Management.Tests.Syncs;

/// <summary>Reads a refusal as an administrator does.</summary>
internal static partial class SyncRefusals
{
    /// <summary>Returns the commands with which it says to give the state to another account.</summary>
    public static List<string> OwnerChanges(string refusal) =>
        [.. OwnerChange().Matches(refusal).Select(match => match.Value)];

    [GeneratedRegex("(?<=`)find [^`]+(?=`)")]
    private static partial Regex OwnerChange();
}
