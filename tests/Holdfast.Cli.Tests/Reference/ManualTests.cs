using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Resources;
using Holdfast.Testing.Manual;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Checks the links and examples of the manual, including those that need a cluster to run.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed partial class ManualTests
{
    private static readonly string[] DocumentedDirectories = ["docs", "bench", "samples", "src", "tests"];
    private static readonly string[] Guides = [.. Pages("docs/guides"), Path.Combine(Repository.Root, "README.md")];

    [Fact]
    public void Every_link_leads_to_an_existing_file_and_heading()
    {
        var pages = DocumentedDirectories.SelectMany(Pages).Concat(Directory.EnumerateFiles(Repository.Root, "*.md"));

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
    public void The_index_lists_every_guide_once()
    {
        var index = File.ReadAllText(Path.Combine(Repository.Root, "docs", "README.md"));
        var listed = Link()
            .Matches(index)
            .Where(link => !link.Groups["anchor"].Success)
            .Select(link => link.Groups["file"].Value)
            .Where(file => Path.GetDirectoryName(file) == "guides");

        Assert.Equal(Pages("docs/guides").Select(Path.GetFileName).Order(), listed.Select(Path.GetFileName).Order());
    }

    [Fact]
    public void Every_command_in_a_sentence_has_known_subcommands_and_options()
    {
        var root = HoldfastCommandLine.Build();
        var mentions = Guides.SelectMany(guide => InlineCommand().Matches(File.ReadAllText(guide))).ToList();

        Assert.NotEmpty(mentions);
        AssertNone(
            from mention in mentions
            let parsed = HoldfastCommandLine.Parse(root, [.. CommandWords.Split(mention.Groups["arguments"].Value)])
            // A sentence may omit required arguments. An unknown option is unmatched, or taken for an argument.
            where
                parsed.UnmatchedTokens.Count > 0
                || parsed.Tokens.Any(token => token is { Type: TokenType.Argument, Value: ['-', '-', ..] })
            select mention.Value
        );
    }

    [Fact]
    public void Every_command_in_a_guide_parses()
    {
        var root = HoldfastCommandLine.Build();
        var commands = Blocks("sh")
            .Concat(Blocks("console"))
            .SelectMany(block => Command().Matches(block.Replace("\\\n", " ")))
            .Select(match =>
                match.Groups["arguments"].Value.Replace("$TIME", "2026-11-21 13:05:00+01", StringComparison.Ordinal)
            )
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
        Directory
            .EnumerateFiles(Path.Combine(Repository.Root, directory), "*.md", SearchOption.AllDirectories)
            .Where(page =>
                !Path.GetRelativePath(Repository.Root, page)
                    .Split('/')
                    .Any(part => part is "node_modules" or "bin" or "obj")
            );

    private static IEnumerable<string> Blocks(string language) =>
        from guide in Guides
        from block in CodeBlock.Parse(File.ReadAllText(guide))
        where block.Language == language
        select block.Text;

    private static IEnumerable<string> Anchors(string page) =>
        File.ReadLines(page)
            .Where(line => line.StartsWith('#'))
            .Select(line => Punctuation().Replace(line, "").Trim().Replace(' ', '-').ToLowerInvariant());

    [GeneratedRegex(@"\]\((?<file>[^):#\s]*)(#(?<anchor>[^)]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"`holdfast\s(?<arguments>[^`]+)`")]
    private static partial Regex InlineCommand();

    [GeneratedRegex(
        """(^|^\$ |\| |\$\()(sudo (-u \w+ |-E )*)?holdfast (?<arguments>('[^']*'|"[^"]*"|[^|<>&;#)\n])+)""",
        RegexOptions.Multiline
    )]
    private static partial Regex Command();

    [GeneratedRegex("^(roles|kind):", RegexOptions.Multiline)]
    private static partial Regex Document();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
