using System.Globalization;
using System.Text;

namespace Holdfast.Cli.Output;

/// <summary>
/// Writes every control character except line feed and tab as <c>\x1b</c>, so that no path or message can move the
/// cursor or reprogram the terminal.
/// </summary>
/// <remarks>
/// <see cref="Palette"/> marks styles with Unicode noncharacters, which become escape sequences only here.
/// </remarks>
internal sealed class TerminalWriter(TextWriter raw, bool styles) : TextWriter(CultureInfo.InvariantCulture)
{
    public const char Reset = '\uFDD0';
    public const char Bold = '\uFDD1';
    public const char Faint = '\uFDD2';
    public const char Red = '\uFDD3';
    public const char Green = '\uFDD4';
    public const char Yellow = '\uFDD5';

    private static readonly string[] Sequences = ["\e[0m", "\e[1m", "\e[2m", "\e[31m", "\e[32m", "\e[33m"];

    public TextWriter Raw => raw;

    public override Encoding Encoding => raw.Encoding;

    public override void Write(char value) => raw.Write(Translate([value]));

    public override void Write(string? value) => raw.Write(Translate(value));

    public override void Write(char[] buffer, int index, int count) =>
        raw.Write(Translate(buffer.AsSpan(index, count)));

    // One call, so that the lines of several threads do not mix.
    public override void WriteLine(string? value) => raw.WriteLine(Translate(value));

    public override void Flush() => raw.Flush();

    private string Translate(ReadOnlySpan<char> text)
    {
        var shown = new StringBuilder(text.Length);
        foreach (var c in text)
        {
            if (char.IsControl(c) && c is not ('\n' or '\t'))
                shown.Append(ControlCharacters.Escape(c));
            else if (styles && c is >= Reset and <= Yellow)
                shown.Append(Sequences[c - Reset]);
            else
                shown.Append(c);
        }

        return shown.ToString();
    }
}
