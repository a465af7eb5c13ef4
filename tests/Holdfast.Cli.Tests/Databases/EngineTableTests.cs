using System.Text.Json;
using Holdfast.Contracts.Databases;
using Holdfast.Protection.Databases;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class EngineTableTests
{
    [Fact]
    public void Every_engine_in_the_table_is_implemented() =>
        Assert.Equal(EngineCapabilities.Names, DatabaseEngines.Names);

    [Fact]
    public void The_console_has_the_same_table()
    {
        var copy = JsonElement.Parse(
            File.ReadAllBytes(Path.Combine(Repository.Root, "src/console/src/parts/database/engines.json"))
        );

        Assert.Equal(
            EngineCapabilities.All.Select(engine => engine.ToString()),
            copy.EnumerateArray().Select(engine => $"EngineCapabilities {{ {Fields(engine)} }}"),
            StringComparer.OrdinalIgnoreCase
        );

        static string Fields(JsonElement engine) =>
            string.Join(", ", engine.EnumerateObject().Select(field => $"{field.Name} = {field.Value}"));
    }
}
