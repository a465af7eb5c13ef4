using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Output;

/// <summary>Names of files as people may see them. A name can hold anything: what would move a terminal's cursor, or pass for another line, is written as <c>\x1b</c>.</summary>
internal static class NameText
{
    public static string ForPeople(string name) => TerminalWriter.EscapeLine(ByteText.ToPrintable(name));
}
