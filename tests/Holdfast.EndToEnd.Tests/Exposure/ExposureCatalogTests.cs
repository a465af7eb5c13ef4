using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Exposure;

/// <summary>The reference is generated from the product, so a new type or command appears in it.</summary>
[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ExposureCatalogTests
{
    [Fact]
    public void Every_resource_type_is_listed() =>
        Assert.Equal(
            Regex.Matches(Read("resource-types.md"), "(?m)^## ([a-z-]+)$").Select(type => type.Groups[1].Value).Order(),
            ExposureCatalog
                .Resources.Keys.Union(ExposureCatalog.OwnRoles.Keys)
                .Union(ExposureCatalog.RefusedResources.Select(resource => resource.Type))
                .Order()
        );

    [Fact]
    public void Every_serving_command_is_listed() =>
        Assert.Equal(
            Regex
                .Split(Read("commands.md"), "(?m)^#+ holdfast ")
                .Where(section => Regex.IsMatch(section, @"(?m)\A.*\bserve|^\| `--(listen|vnc|allow-other)[ `]"))
                .Select(section => section[..section.IndexOf('\n')])
                .Where(command => command is not ("sync serve" or "vault-server user")) // These do not listen.
                .Order(),
            ExposureCatalog.Commands.Keys.Order()
        );

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, "docs/reference", page));
}
