using System.CommandLine;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Tests.Reference;

namespace Holdfast.Cli.Tests.Compatibility;

/// <summary>The names that programs can rely on, each with its members: a command and its flags, for example.</summary>
internal static class PublicInterface
{
    public static Dictionary<string, SortedSet<string>> Describe()
    {
        Entry[] entries =
        [
            .. Commands(HoldfastCommandLine.Build(), HoldfastCommandLine.Name),
            .. Routes(),
            .. JsonTypes(),
            .. ResourceTypes.All.Select(type => new Entry(
                $"resource {type.Name}",
                type.Properties.Select(rule => rule.Name)
            )),
            .. ErrorReference.Errors().Select(error => new Entry($"error {error.Code}", [$"exit={error.Exit}"])),
            new("yaml", ProductSource.YamlKeys()),
            new("environment", ProductSource.EnvironmentVariables()),
        ];
        return entries
            .GroupBy(entry => entry.Name)
            .ToDictionary(
                group => group.Key,
                group => new SortedSet<string>(group.SelectMany(entry => entry.Members), StringComparer.Ordinal)
            );
    }

    private static IEnumerable<Entry> Commands(Command command, string path) =>
        command
            .Subcommands.SelectMany(child =>
                child.Aliases.Append(child.Name).SelectMany(name => Commands(child, $"{path} {name}"))
            )
            .Prepend(
                new(
                    path,
                    [
                        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name)),
                        .. command.Arguments.Select((_, index) => $"${index + 1}"),
                    ]
                )
            );

    private static IEnumerable<Entry> Routes() =>
        from path in JsonElement
            .Parse(File.ReadAllBytes(Path.Combine(Repository.Root, "docs/api/openapi.json")))
            .GetProperty("paths")
            .EnumerateObject()
        from method in path.Value.EnumerateObject()
        select new Entry(
            $"{method.Name.ToUpperInvariant()} {path.Name}",
            method.Value.TryGetProperty("parameters", out var parameters)
                ? parameters.EnumerateArray().Select(parameter => parameter.GetProperty("name").ToString())
                : []
        );

    /// <summary>Everything serialized as JSON: CLI output, API messages and stored records.</summary>
    private static IEnumerable<Entry> JsonTypes() =>
        from assembly in typeof(HoldfastCommandLine)
            .Assembly.GetReferencedAssemblies()
            .Where(name => IsOurs(name.Name))
            .Select(Assembly.Load)
            .Append(typeof(HoldfastCommandLine).Assembly)
        from type in assembly.GetTypes()
        where type.IsSubclassOf(typeof(JsonSerializerContext))
        let context = type.GetProperty("Default")!.GetValue(null)
        from info in type.GetProperties().Select(property => property.GetValue(context)).OfType<JsonTypeInfo>()
        where IsOurs(info.Type.Namespace)
        select new Entry(
            $"json {info.Type.Name}",
            info.Type.IsEnum
                ? Enum.GetValues(info.Type)
                    .Cast<object>()
                    .Select(value => JsonSerializer.SerializeToElement(value, info).ToString())
                : info.Properties.Where(property => property.Get is not null).Select(property => property.Name)
        );

    private static bool IsOurs(string? name) => name?.StartsWith("Holdfast", StringComparison.Ordinal) == true;

    private sealed record Entry(string Name, IEnumerable<string> Members);
}
