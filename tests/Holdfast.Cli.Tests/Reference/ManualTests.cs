using System.Text.RegularExpressions;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Resources;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Checks the links and examples of the manual, including those that need a cluster to run.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed partial class ManualTests
{
    private static readonly string[] Guides = [.. Pages("docs/guides"), Path.Combine(Repository.Root, "README.md")];

    [Fact]
    public void Every_link_leads_to_an_existing_file_and_heading()
    {
        var pages = Pages("docs").Concat(Pages("bench")).Concat(Directory.EnumerateFiles(Repository.Root, "*.md"));

        AssertNone(
            from page in pages
            from link in Link().Matches(File.ReadAllText(page))
            let file = link.Groups["file"].Length == 0
                ? page
                : Path.GetFullPath(link.Groups["file"].Value, Path.GetDirectoryName(page)!)
            where
                !Path.Exists(file)
                || (link.Groups["anchor"].Success && !Anchors(file).Contains(link.Groups["anchor"].Value))
            select $"{page}: {link}"
        );
    }

    [Fact]
    public void Every_command_in_a_guide_parses()
    {
        var root = HoldfastCommandLine.Build();
        var commands = Blocks("sh")
            .SelectMany(block => Command().Matches(block.Replace("\\\n", " ")))
            .Select(match => match.Groups["arguments"].Value)
            .ToList();

        Assert.NotEmpty(commands);
        AssertNone(
            from command in commands
            let error = UsageErrors.Of(HoldfastCommandLine.Parse(root, [.. CommandWords.Split(command)]))
            where error is not null
            select $"holdfast {command}: {error.Message}"
        );
    }

    [Fact]
    public async Task Every_complete_YAML_example_in_a_guide_is_valid()
    {
        var examples = Blocks("yaml").Where(block => Document().IsMatch(block)).ToList();
        var problems = new List<string>();
        foreach (var example in examples)
        {
            var check = await CommandLineRun.OfAsync(["config", "check", "-"], example);
            if (check.Exit != 0)
                problems.Add(example + check.Error);
        }

        Assert.NotEmpty(examples);
        AssertNone(problems);
    }

    private static void AssertNone(IEnumerable<string> problems)
    {
        var text = string.Join('\n', problems);
        Assert.True(text.Length == 0, text);
    }

    private static IEnumerable<string> Pages(string directory) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, directory), "*.md", SearchOption.AllDirectories);

    private static IEnumerable<string> Blocks(string language) =>
        from guide in Guides
        from block in Block().Matches(File.ReadAllText(guide))
        where block.Groups["language"].Value == language
        select block.Groups["body"].Value.Replace("\n" + block.Groups["indent"].Value, "\n");

    private static IEnumerable<string> Anchors(string page) =>
        File.ReadLines(page)
            .Where(line => line.StartsWith('#'))
            .Select(line => Punctuation().Replace(line, "").Trim().Replace(' ', '-').ToLowerInvariant());

    [GeneratedRegex(@"\]\((?<file>[^):#\s]*)(#(?<anchor>[^)]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(
        @"^(?<indent> *)```(?<language>\w*)(?<body>\n.*?)```",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Block();

    [GeneratedRegex(
        """(^|\| )(sudo (-u \w+ |-E )*)?holdfast (?<arguments>('[^']*'|"[^"]*"|[^|<>&;#\n])+)""",
        RegexOptions.Multiline
    )]
    private static partial Regex Command();

    [GeneratedRegex("^(roles|kind):", RegexOptions.Multiline)]
    private static partial Regex Document();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
