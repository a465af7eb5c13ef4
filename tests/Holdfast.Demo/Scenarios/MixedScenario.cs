using Holdfast.Demo.Mixed;
using Holdfast.Demo.Replication;
using Holdfast.Lab;
using Holdfast.Lab.Observation;

namespace Holdfast.Demo.Scenarios;

/// <summary>A service, a database, a shared volume, a sync and a backup policy on one cluster, under random faults.</summary>
internal sealed class MixedScenario : IScenario
{
    public const string ScenarioName = "mixed";

    public string Name => ScenarioName;

    public LabOptions Equip(LabOptions lab) => DatabaseSite.Equip(lab);

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var seed = site.Options.Campaign.Seed;
        site.Say($"{site.Options.Duration.TotalMinutes} minutes of faults, seed {seed}");
        var disk = await site.Lab.AddSharedDiskAsync(VolumeWriter.Volume, 128 << 20);
        var cluster = await site.CreateClusterAsync("standard", management: "10.77.0.200/24");
        using var observer = new Observer(site.Lab);
        observer.Assign(VolumeWriter.Volume, disk);
        var database = new HoldfastDatabase(cluster);
        var logs = Path.Combine(site.Options.Root, "artifacts", Name, $"{seed}-{site.Lab.Id}");
        try
        {
            var result = await new MixedRun(site, cluster, database, observer).RunAsync();
            if (result.HasPassed)
                return result;
            await database.SaveLogsAsync(logs);
            site.Say($"Seed: {seed}. Logs: {logs}");
            return result;
        }
        catch (Exception exception) when (exception is InvalidOperationException or TimeoutException or IOException)
        {
            await database.SaveLogsAsync(logs);
            throw new InvalidOperationException($"{exception.Message}\nSeed: {seed}. Logs: {logs}", exception);
        }
    }
}
