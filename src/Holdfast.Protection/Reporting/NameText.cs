using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Reporting;

/// <summary>Names of files as people may see them. A name can hold anything: what would move a terminal's cursor, or pass for another line, is written as <c>\x1b</c>.</summary>
public static class NameText
{
    public static string ForPeople(string name) => ControlCharacters.EscapeLine(ByteText.ToPrintable(name));
}
