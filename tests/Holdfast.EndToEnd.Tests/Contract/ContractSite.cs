using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Disks;
using static Holdfast.EndToEnd.Tests.Contract.ContractPolicies;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Nodes a and b with three vaults, the fleet machine web, and later the new host x.</summary>
public sealed class ContractSite() : ClusterFixture(["a", "b"], profile: "wan")
{
    public const string Shared = "/opt/beats";

    private const string FleetRole = "fleet";

    private const string FleetServer = """
        address: { type: ip-address, address: 10.77.0.161/24 },
        server: { type: fleet-server, path: /srv/fleet, depends-on: [disk, address] }
        """;

    internal static IReadOnlyList<ItemDriver> Drivers { get; } =
    [.. FileDrivers.All, .. DatabaseDrivers.All, .. FleetDrivers.All];

    /// <summary>Gets the node on which the administrator works: a, or its replacement.</summary>
    internal Shell Node { get; private set; } = null!;

    internal Shell Machine => new(this["web"]);

    protected override DataDisk DataDisk => new(Databases.DatabaseCluster.DataRoot, 1L << 30);

    internal static string PolicyOf(string name) =>
        Print(name, Drivers.Where(driver => driver.Policy == name).Select(driver => driver.Item));

    /// <summary>Loses the nodes with their disks and all vaults but the off-site copy, and rebuilds on x.</summary>
    /// <returns>What the rebuild's plan leaves to the administrator.</returns>
    internal async Task<List<string>> RebuildAsync()
    {
        foreach (var host in Cluster.Hosts)
            await host.PowerOffAsync();
        await AddDisksAsync("x");
        var x = await Lab.AddHostAsync("x");
        await x.PowerOnAsync();
        x.StartProduct();
        await AgentAnswersAsync(x);
        Node = new(x);
        var disks = Drivers.Select(driver => driver.Disk?.Name).OfType<string>().Append(FleetRole).ToList();
        var devices = string.Join(',', disks.Select(disk => $"{disk}/disk=/dev/shared/x-{disk}"));
        var rebuild = $"holdfast recover cluster --devices {devices} --replaces-vault {Shared}/{Office}";
        await Node.RunAsync(
            $"""
            rm -r {Shared}/{Office} {Shared}/{Archive}
            for disk in {string.Join(' ', disks)}; do
              dd if=/dev/zero of=/dev/shared/x-$disk bs=1M count=8 oflag=direct conv=fsync
            done
            {string.Join('\n', Drivers.Select(driver => driver.BeforeRebuild))}
            holdfast cluster create new --address {x.Address} --profile wan --management-address {Management}
            retry holdfast policy list
            {Shell.SheetOf(Offsite)}
            echo "$HOLDFAST_PASSWORD" | holdfast vault set {Offsite} location=$HOLDFAST_VAULT vaultPassword=-
            """
        );
        var plan = await Node.QueryAsync($"{rebuild} --vault {Offsite} --dry-run");
        await Node.RunAsync($"{rebuild} --vault {Offsite} --yes; retry holdfast policy list");
        return [.. plan.GetProperty("remaining").EnumerateArray().Select(line => line.GetString()!)];
    }

    protected override async Task PrepareAsync()
    {
        Management = $"{ThreeManagedNodes.Address}/24";
        await Lab.AddSharedDiskAsync("raw", 64 << 20);
        await AddDisksAsync("a");
    }

    protected override async Task FinishAsync()
    {
        Node = new(this["a"]);
        await (await Lab.AddHostAsync("web")).PowerOnAsync();
        await Node.RunAsync(
            $$"""
            retry holdfast policy list
            for vault in {{Office}} {{Offsite}} {{Archive}}; do
              holdfast vault create $vault location={{Shared}}/$vault
              holdfast vault sheet $vault >{{Shared}}/$vault.sheet
              holdfast vault sheet $vault --saved
            done
            {{FileDrivers.Role(FleetRole, $"{FileDrivers.DiskOf(FleetRole)}, {FleetServer}")}}
            """
        );
        await Parallel.ForEachAsync(Drivers, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (driver, _) =>
            await (driver.Policy == ContractPolicies.Fleet ? Machine : Node).RunAsync(driver.Create)
        );

        // A policy finds its items in the inventory, which may lag behind.
        foreach (var policy in Drivers.Select(driver => driver.Policy).Distinct())
            await Node.RunAsync($"{PolicyOf(policy)} >/tmp/policy.yaml; retry holdfast apply -f /tmp/policy.yaml");
        var token = (await Node.QueryAsync("retry holdfast fleet add web")).Text("token");
        await Machine.RunAsync($"holdfast fleet enroll {token} --allow-commands");
    }

    private async Task AddDisksAsync(string host)
    {
        await Lab.AddSharedDiskAsync($"{host}-{FleetRole}", 512 << 20);
        foreach (var driver in Drivers)
        {
            if (driver.Disk is var (name, mebibytes))
                await Lab.AddSharedDiskAsync($"{host}-{name}", (long)mebibytes << 20);
            if (driver.LocalDisk is { } local)
                await Lab.AddSharedDiskAsync($"{host}-{local}", 64 << 20);
        }
    }
}
