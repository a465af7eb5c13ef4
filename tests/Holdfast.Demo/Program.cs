using System.CommandLine;
using Holdfast.Demo;
using Holdfast.Demo.Campaign;
using Holdfast.Demo.Faults;
using Holdfast.Demo.Scenarios;

var faults = new Option<string>("--faults")
{
    Description = $"The faults to inject: all, stalls, or a comma-separated list of {string.Join(", ", FaultCatalog.Names)}.",
    DefaultValueFactory = _ => string.Join(',', FaultCatalog.Shown.Select(fault => fault.Name)),
};
faults.Validators.Add(result =>
{
    foreach (var name in Split(result.GetValueOrDefault<string>()).Where(name => !FaultCatalog.Names.Contains(name)))
    {
        result.AddError($"there is no fault '{name}'; available: {string.Join(", ", FaultCatalog.Names)}");
    }
});
var scenario = new Option<string?>("--scenario") { Description = "Run a scenario instead of the faults." };
scenario.AcceptOnlyFromAmong([.. ScenarioRun.All.Keys]);
var runs = new Option<int>("--runs") { Description = "The number of runs of each fault.", DefaultValueFactory = _ => 1 };
var json = new Option<bool>("--json") { Description = "Print one line of JSON for each fault and role, or for the scenario." };
var table = new Option<string?>("--table") { Description = "Write the table of results into this document, between its markers." };
var keep = new Option<bool>("--keep") { Description = "Leave the cluster up at the end, and print commands to try." };
var profile = new Option<string?>("--profile") { Description = "The timing profile. By default, stalls run on standard and all other faults on lan." };
profile.AcceptOnlyFromAmong("fast", "lan", "standard", "wan");
var store = new Option<StoreChoice>("--store") { Description = "The cluster store: etcd (three nodes) or postgres (two nodes and a database). Each has its own result table." };
var leader = new Option<LeaderChoice>("--etcd-leader") { Description = "Where to place the etcd leader before a fault: any, lost (on the failing node) or elsewhere." };
var count = new Option<int>("--count") { Description = "The number of faults in database-faults.", DefaultValueFactory = _ => 100 };
count.Validators.Add(result =>
{
    if (result.Tokens is [var token] && int.TryParse(token.Value, out var value) && value < 1) result.AddError("--count must be at least 1");
});
var seed = new Option<int?>("--seed") { Description = "The seed that selects the faults of database-faults and mixed. The default is random." };
var minutes = new Option<int>("--minutes") { Description = "How long mixed injects faults. For database-faults, it replaces --count.", DefaultValueFactory = _ => 3 };
minutes.Validators.Add(result =>
{
    if (result.Tokens is [var token] && int.TryParse(token.Value, out var value) && value is < 1 or > 45) result.AddError("--minutes must be from 1 to 45"); // A job keeps 50 runs, and each is restored.
});
var kinds = new Option<string[]>("--kind") { Description = "Limit database-faults to this kind of fault. Can be repeated." };
kinds.AcceptOnlyFromAmong([.. CampaignFaults.All.Keys]);
var root = new Option<string>("--root") { Description = "The directory of the checkout.", DefaultValueFactory = _ => Directory.GetCurrentDirectory() };

var command = new RootCommand("Builds a cluster from namespaces on this machine, injects faults and measures the outage that clients see.") { faults, scenario, store, runs, json, table, keep, profile, leader, count, seed, minutes, kinds, root };
command.Validators.Add(result =>
{
    if (result.GetResult(faults) is not { Implicit: false } || result.GetValue(faults) is "all" or "stalls") return; // Then those without a meaning are left out, which is said.
    foreach (var name in Split(result.GetValue(faults)))
    {
        if (FaultCatalog.Names.Contains(name) && FaultCatalog.WhyNot(name, result.GetValue(store)) is { } why) result.AddError($"'{name}' does not apply to this store: {why}");
    }
});
command.Validators.Add(result =>
{
    Option[] forFaults = [faults, store, runs, table, keep, leader];
    if (result.GetResult(scenario) is not null && forFaults.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } other)
        result.AddError($"--scenario cannot be combined with {other.Name}");
    var isMixed = result.GetResult(scenario)?.Tokens is [{ Value: MixedScenario.ScenarioName }];
    var isTimed = isMixed || result.GetResult(scenario)?.Tokens is [{ Value: DatabaseFaultsScenario.ScenarioName }];
    if (!isTimed && result.GetResult(minutes) is { Implicit: false }) result.AddError($"--minutes needs --scenario {MixedScenario.ScenarioName} or {DatabaseFaultsScenario.ScenarioName}");
    Option[] forCampaign = isMixed ? [count, kinds] : [count, seed, kinds];
    if (result.GetResult(scenario)?.Tokens is not [{ Value: DatabaseFaultsScenario.ScenarioName }] && forCampaign.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } stray)
        result.AddError($"{stray.Name} needs --scenario {DatabaseFaultsScenario.ScenarioName}");
});
command.SetAction(async (parsed, cancellationToken) =>
{
    var isTimed = parsed.GetResult(minutes) is { Implicit: false };
    var options = new DemoOptions
    {
        Faults = Split(parsed.GetValue(faults)),
        Runs = parsed.GetValue(runs),
        Json = parsed.GetValue(json),
        Table = parsed.GetValue(table) is { } path ? Path.GetFullPath(path) : null,
        Keep = parsed.GetValue(keep),
        Profile = parsed.GetValue(profile),
        Store = parsed.GetValue(store),
        Leader = parsed.GetValue(leader),
        Campaign = new(parsed.GetValue(seed) ?? Random.Shared.Next(), isTimed ? int.MaxValue : parsed.GetValue(count), parsed.GetValue(kinds) ?? []) { Duration = isTimed ? TimeSpan.FromMinutes(parsed.GetValue(minutes)) : null },
        Duration = TimeSpan.FromMinutes(parsed.GetValue(minutes)),
        Root = Path.GetFullPath(parsed.GetValue(root)!),
    };
    try
    {
        if (parsed.GetValue(scenario) is { } name) return await ScenarioRun.RunAsync(name, options);
        return await new DemoRun(options).RunAsync(cancellationToken);
    }
    catch (Exception exception) when (exception is InvalidOperationException or TimeoutException or IOException)
    {
        await Console.Error.WriteLineAsync($"error: {exception.Message}");
        return 1;
    }
});
return await command.Parse(args).InvokeAsync();

static string[] Split(string? list) => list == "all" ? [.. FaultCatalog.Names] : list == "stalls" ? [.. FaultCatalog.StallNames] : (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
