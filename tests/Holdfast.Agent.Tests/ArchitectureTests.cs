using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using ArchUnitNET.Loader;
using Holdfast.Agent.Features;

namespace Holdfast.Agent.Tests;

/// <summary>Checks the code against the tables in <c>docs/design/overview.md</c>.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed partial class ArchitectureTests
{
    private const string AgentNamespace = "Holdfast.Agent.";
    private static readonly Assembly Agent = typeof(IAgentFeature).Assembly;
    private static readonly string Root = FindRoot(AppContext.BaseDirectory);

    private static readonly Lazy<List<(string From, string To, string Use)>> FolderDependencies = new(() =>
        [
            .. from type in new ArchLoader().LoadAssembly(Agent).Build().Types
            from dependency in type.Dependencies
            from target in dependency.TargetGenericArguments.Select(argument => argument.Type).Append(dependency.Target)
            let folders = (From: FolderOf(type.FullName), To: FolderOf(target.FullName))
            where folders is (not null, not null)
            select (folders.From, folders.To, $"{type.FullName} uses {target.FullName}"),
        ]
    );

    private static List<string> Folders => [.. Table("Layer").SelectMany(row => Names(row[1]))];

    [Fact]
    public void Every_folder_of_the_agent_is_in_one_layer() =>
        Assert.Equal(
            Agent.GetTypes().Select(type => FolderOf(type.FullName!)).OfType<string>().Distinct().Order(),
            Folders.Order()
        );

    [Fact]
    public void A_folder_of_the_agent_uses_only_those_listed_before_it()
    {
        var folders = Folders;

        var upward = FolderDependencies.Value.Where(dependency =>
            folders.IndexOf(dependency.To) > folders.IndexOf(dependency.From)
        );

        Assert.False(upward.Any(), string.Join('\n', upward.Select(dependency => dependency.Use).Distinct()));
    }

    [Fact]
    public void The_check_sees_a_type_that_only_an_async_method_uses() =>
        Assert.Contains(FolderDependencies.Value, dependency =>
            dependency.Use == "Holdfast.Agent.Membership.JoinEndpoints uses Holdfast.Agent.Access.Gate"
        );

    [Fact]
    public void Only_features_take_the_node_context_or_other_features()
    {
        var takers = Agent
            .GetTypes()
            .Where(type =>
                !type.IsAssignableTo(typeof(IAgentFeature))
                && type != typeof(NodeContext)
                && FolderOf(type.FullName!) != "Hosting"
            )
            .Where(type =>
                type.GetConstructors()
                    .SelectMany(constructor => constructor.GetParameters())
                    .Any(parameter =>
                        parameter.ParameterType == typeof(NodeContext)
                        || parameter.ParameterType.IsAssignableTo(typeof(IAgentFeature))
                    )
            );

        Assert.Empty(takers);
    }

    [Fact]
    public void A_project_references_only_what_it_may_use()
    {
        var allowed = Table("Project").ToDictionary(row => Names(row[0]).Single(), row => row[2]);

        var forbidden =
            from path in Directory
                .GetDirectories(Path.Combine(Root, "src"))
                .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            let project = Path.GetFileNameWithoutExtension(path)
            let mayUse = allowed[project].Split(',', StringSplitOptions.TrimEntries)
            from reference in XDocument.Load(path).Descendants("ProjectReference")
            let used = Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value)["Holdfast.".Length..]
            where mayUse is not ["all"] && !mayUse.Contains(used)
            select $"{project} uses {used}";

        Assert.Empty(forbidden);
    }

    private static string? FolderOf(string type) =>
        type.StartsWith(AgentNamespace, StringComparison.Ordinal) ? type.Split('.')[2] : null;

    /// <summary>The rows of the table whose first column has this heading.</summary>
    private static IEnumerable<string[]> Table(string heading) =>
        File.ReadLines(Path.Combine(Root, "docs/design/overview.md"))
            .SkipWhile(line => !line.StartsWith($"| {heading} |", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries));

    private static IEnumerable<string> Names(string cell) =>
        Code().Matches(cell).Select(match => match.Groups[1].Value);

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Holdfast.slnx")) ? folder : FindRoot(Path.GetDirectoryName(folder)!);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
