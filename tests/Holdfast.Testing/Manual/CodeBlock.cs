using System.Text.RegularExpressions;

namespace Holdfast.Testing.Manual;

/// <summary>A fenced code block of a Markdown page.</summary>
/// <param name="Section">The nearest heading above it.</param>
/// <param name="Language">The word after the opening fence.</param>
/// <param name="Text">Its lines without a list item's indentation, so that here-documents end where they appear to.</param>
public sealed partial record CodeBlock(string Section, string Language, string Text)
{
    /// <summary>
    /// Gets what a reader does with the block, as a script: run an <c>sh</c> block, or save a <c>yaml</c> block under
    /// the name in its first line. It is null for other blocks.
    /// </summary>
    public string? Script =>
        Language switch
        {
            "sh" => Text,
            "yaml" when FileName().Match(Text) is { Success: true } file =>
                $"cat >{file.Groups["name"]} <<'END_OF_FILE'\n{Text}END_OF_FILE\n",
            _ => null,
        };

    /// <summary>Returns the blocks of a page, in order.</summary>
    public static IEnumerable<CodeBlock> Parse(string markdown)
    {
        var section = "";
        foreach (var part in HeadingOrBlock().Matches(markdown).Select(match => match.Groups))
        {
            if (part["heading"].Success)
            {
                section = part["heading"].Value;
                continue;
            }

            var text = part["body"].Value.Replace("\n" + part["indent"].Value, "\n", StringComparison.Ordinal);
            yield return new CodeBlock(section, part["language"].Value, text[1..]);
        }
    }

    [GeneratedRegex(
        @"^#+ (?<heading>[^\n]+)|^(?<indent> *)```(?<language>\w*)(?<body>\n.*?)^ *```$",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex HeadingOrBlock();

    [GeneratedRegex(@"\A# (?<name>[\w-]+\.yaml)\n")]
    private static partial Regex FileName();
}
