using System.CommandLine;
using Holdfast.Simulation.Campaigns;
using Holdfast.Simulation.Mistakes;
using Holdfast.Simulation.Replication;

var seeds = new Option<long>("--seeds") { Description = "The number of seeds to run.", DefaultValueFactory = _ => 200 };
seeds.Validators.Add(result =>
{
    if (result.GetValueOrDefault<long>() < 1) result.AddError("--seeds must be at least 1");
});
var first = new Option<long>("--first") { Description = "The first seed. A seed always replays identically.", DefaultValueFactory = _ => 1 };
var mistake = new Option<Mistake>("--mistake") { Description = "A lease rule to break deliberately. The simulation must then fail." };
var json = new Option<bool>("--json") { Description = "Print the result as one JSON object." };
var replication = new Option<ReplicationMistake?>("--replication") { Description = "Simulate a replicated database instead: None, or a replication rule to break deliberately." };
var command = new RootCommand("Simulates clusters under random faults in virtual time, using the real planner, lease, role and leash code, and checks at every step that no role has two owners.")
{
    seeds, first, mistake, json, replication,
};
command.SetAction((parsed, cancellationToken) =>
{
    if (parsed.GetValue(replication) is { } broken)
        return Task.FromResult(ReplicationCampaign.Run(checked((int)parsed.GetValue(first)), checked((int)parsed.GetValue(seeds)), broken, parsed.GetValue(json), cancellationToken));

    var (count, quiet) = (parsed.GetValue(seeds), parsed.GetValue(json) || Console.IsErrorRedirected);
    var result = Campaign.Run(parsed.GetValue(first), count, parsed.GetValue(mistake), done =>
    {
        if (!quiet && done % 10 == 0) Console.Error.Write($"\r{done} of {count} seeds ");
    }, cancellationToken);
    if (!quiet) Console.Error.Write("\r");
    if (parsed.GetValue(json)) CampaignReport.PrintJson(result);
    else CampaignReport.Print(result);
    return Task.FromResult(result.FailingSeed is null ? 0 : 1);
});
return await command.Parse(args).InvokeAsync();
