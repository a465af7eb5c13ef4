using System.Text.Json.Nodes;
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
        const string Copy = "src/console/src/parts/database/engines.json";
        var rows = EngineCapabilities.All.Select(engine => new JsonObject
        {
            ["name"] = engine.Name,
            ["title"] = engine.Title,
            ["logName"] = engine.LogName,
            ["usesSpool"] = engine.UsesSpool,
            ["usesBinaryLog"] = engine.UsesBinaryLog,
            ["usesClone"] = engine.UsesClone,
            ["hasInstantRestore"] = engine.HasInstantRestore,
            ["sinceFormat"] = engine.SinceFormat,
        });
        var generated = $"{new JsonArray([.. rows])}\n";
        var output = Directory.CreateDirectory(Path.Join(Repository.Root, "artifacts"));
        File.WriteAllText(Path.Join(output.FullName, "engines.json"), generated);

        Assert.True(
            generated == File.ReadAllText(Path.Join(Repository.Root, Copy)),
            $"engines.json is out of date. Run: cp artifacts/engines.json {Copy}"
        );
    }
}
