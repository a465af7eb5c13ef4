using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Testing.Manual;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Guides;

/// <summary>Hands out the commands of a guide by section, and notices a section that no test took.</summary>
internal sealed class Guide(string name)
{
    private readonly Dictionary<string, string[]> _sections = CodeBlock
        .Parse(File.ReadAllText(Path.Combine(Repository.Root, "docs", "guides", name)))
        .Where(block => block.Script is not null)
        .GroupBy(block => block.Section, block => block.Script!)
        .ToDictionary(section => section.Key, section => section.ToArray());

    public string Take(string section) => string.Concat(TakeSteps(section));

    public string[] TakeSteps(string section)
    {
        Assert.True(_sections.Remove(section, out var steps), $"{name} has no commands under '{section}'.");
        return steps;
    }

    public void AssertAllTaken() => Assert.Empty(_sections.Keys);
}
