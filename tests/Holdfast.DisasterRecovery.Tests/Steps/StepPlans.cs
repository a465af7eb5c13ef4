using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Volumes;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>The plan of each scenario for a <see cref="FakeCluster"/>.</summary>
internal sealed class StepPlans(StepVault vault, Appliance appliance)
{
    public const long Bytes = 1L << 30;
    public const string Seed = "c";

    private const string PasswordFile = "/etc/holdfast/vault.password";
    private const string Device = FakeCluster.Device;

    public StandIn StandIn => PlanParameters.Volumes.Read(ForStorage(), StorageJson.Default.StandIn)[0];

    public RecoveryPlan ForVolume()
    {
        var order = new WriteBackOrder("data", vault.Location, PasswordFile, vault.Image.Id, "/dev/sdb", Device, Bytes);
        return Create(
            VolumeScenario.Name,
            [
                new(VolumePlanner.RoleKey, "db"),
                new(VolumePlanner.DependentsKey, ""),
                new("order", JsonSerializer.Serialize(order, ApiJson.Default.WriteBackOrder)),
            ]
        );
    }

    public RecoveryPlan ForStorage()
    {
        var volume = new LayoutVolume("db", "data", Device, "/srv/db");
        var lost = new LostVolume(volume, new(Device), vault.Image, new(IsImage: true, "/dev/sdb", Bytes))
        {
            ImageJobs = [(FakeCluster.BackupJob, "every 1h")],
        };
        return StoragePlanner.Plan(new(StepVault.Layout, appliance, PasswordFile, [lost], true, [], [], Bytes));
    }

    public RecoveryPlan ForFailback(DiskFacts repaired) =>
        FailbackPlanner.Plan(StepVault.Layout, [new(new(StandIn, Device, new(Device)), repaired)]);

    public RecoveryPlan ForFailback(DiskFacts repaired, DiskExport export) =>
        FailbackPlanner.Plan(
            StepVault.Layout,
            [new(new(StandIn, repaired.Path, new(repaired.Path)) { Export = export }, repaired)]
        );

    public RecoveryPlan ForNodes() =>
        Create(NodesPlanner.Scenario, [.. GuestParameters(), new(StoragePlanner.PasswordParameter, PasswordFile)]);

    public RecoveryPlan ForSite() =>
        Create(
            SitePlanner.Scenario,
            [.. GuestParameters(), .. ForStorage().Parameters, new(SitePlanner.SeedParameter, Seed)]
        ) with
        {
            Snapshots = [new(vault.Manifest.LastingId, "configuration", SitePlanner.ManifestKind, "b", default, 1)],
        };

    private static RecoveryPlan Create(string scenario, KeyValuePair<string, string>[] parameters) =>
        new()
        {
            Scenario = scenario,
            Title = scenario,
            Cluster = StepVault.Layout.Name,
            ClusterId = StepVault.Layout.Id,
            Parameters = parameters.ToDictionary(),
        };

    private IEnumerable<KeyValuePair<string, string>> GuestParameters() =>
        from node in StepVault.Layout.Nodes
        let name = Guest.NameOf(StepVault.Layout.Id, node.Name)
        select new Guest(
            name,
            Path.Join(appliance.Guests, name),
            node,
            new(vault.Image.Id, node.Name, "machine", node.Name, default, Bytes),
            [$"52:54:00:00:00:0{node.Name}=br0"],
            new(Bytes, 1, "virtio")
        ).ToParameter();
}
