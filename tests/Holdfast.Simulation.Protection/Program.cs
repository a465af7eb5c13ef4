using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Simulation.Protection.Campaigns;

var seeds = new Option<int>("--seeds") { Description = "The number of seeds to run.", DefaultValueFactory = _ => 100 };
seeds.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int>() < 1)
        result.AddError("--seeds must be at least 1");
});
var first = new Option<int>("--first")
{
    Description = "The first seed. A seed always replays identically.",
    DefaultValueFactory = _ => 1,
};
var mistake = new Option<Mistake>("--mistake")
{
    Description = "A fault to put back deliberately. The simulation must then fail.",
};
var json = new Option<bool>("--json") { Description = "Print the result as one JSON object." };
var command = new RootCommand(
    "Simulates a year of backups, changes and faults for each seed, and checks the invariants of data protection."
)
{
    seeds,
    first,
    mistake,
    json,
};
var jsonOptions = new JsonSerializerOptions(JsonSerializerDefaults.Web)
{
    Converters = { new JsonStringEnumConverter() },
};
command.SetAction(parsed =>
{
    var result = Campaign.Run(parsed.GetValue(first), parsed.GetValue(seeds), parsed.GetValue(mistake));
    Console.WriteLine(parsed.GetValue(json) ? JsonSerializer.Serialize(result, jsonOptions) : result.ToString());
    return result.Failure is null ? 0 : 1;
});
return command.Parse(args).Invoke();
