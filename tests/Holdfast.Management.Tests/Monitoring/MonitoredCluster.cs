using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Fleet;
using Holdfast.Management.Tests.Reports;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Monitoring;

/// <summary>A real node with a vault, jobs, a policy, a sync, a fleet machine and a report schedule.</summary>
public sealed class MonitoredCluster : IAsyncLifetime
{
    private readonly Stack<IAsyncDisposable> _resources = new();

    public DevService Dev { get; } = new();

    public KnownVault Vault { get; private set; } = null!;

    public string Data { get; private set; } = "";

    internal PrometheusServer Prometheus { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await Dev.InitializeAsync();
        Vault = Own(await KnownVault.CreateAsync(Dev, "office"));
        Data = await Dev.RunSampleJobsAsync(Vault);
        await Dev.SetMailChannelAsync(Own(await MailServer.StartAsync(isSecure: false)).Port);
        await Dev.Admin.PutAsync("report-schedules/morning", new { channel = "mail" });

        var node = (await Dev.Admin.GetAsync("cluster")).Text("answeredBy");
        var (source, mirror) = (NewDirectory("source"), NewDirectory("mirror"));
        await File.WriteAllTextAsync(Path.Join(source, "file"), "content");
        await Dev.DeclareAsync(
            $$"""
            kind: Policy
            name: gold
            user: {{Environment.UserName}}
            items: [{ directory: {{source}} }]
            vaults: [office]
            schedule: every 24h
            rpo: 48h
            ---
            { kind: Policy, name: laptops, fleet: [{ machines: laptop, paths: [{{source}}] }], schedule: every 24h, rpo: 48h }
            ---
            kind: Sync
            name: projects
            rule: mirror
            source: hq
            user: {{Environment.UserName}}
            endpoints: { hq: { node: {{node}}, path: {{source}} }, branch: { node: {{node}}, path: {{mirror}} } }
            """
        );
        var jobs = (await Dev.Admin.GetAsync("jobs")).EnumerateArray();
        var backup = jobs.Single(job => job.Text("kind") == "backup" && job.Text("name") != "documents");
        await Dev.RunAsync(0, ["job", "run", backup.Text("name")!, "--wait"]);
        await BackUpMachineAsync(Own(new DevFleet(Dev)));
        using var scraper = await Dev.WithTokenAsync("viewer", "metrics");
        Prometheus = Own(
            new PrometheusServer(Dev.Address, scraper.Http.DefaultRequestHeaders.Authorization!.Parameter!)
        );
        await Dev.AddPastSizesAsync(Vault);
        await Wait.ForValueAsync(
            () => Prometheus.QueryAsync("holdfast_vault_time_until_full_seconds"),
            fresh => fresh.Length == 2
        );
    }

    public async Task DisposeAsync()
    {
        try
        {
            foreach (var resource in _resources)
                await resource.DisposeAsync();
        }
        finally
        {
            await Dev.DisposeAsync();
        }
    }

    private async Task BackUpMachineAsync(DevFleet fleet)
    {
        await fleet.StartAsync();
        var enrollment = await Dev.Admin.PostAsync(
            "fleet/enrollments",
            new { name = "laptop", settings = new { quotaBytes = 1 << 20 } }
        );
        await fleet.SucceedsOnAsync("laptop", "fleet", "enroll", enrollment.Text("token")!);
        await Dev.Admin.WaitForAsync("fleet", status =>
            status.GetProperty("machines")[0].GetProperty("jobs").GetArrayLength() > 0
        );
        await Dev.Admin.PostAsync("fleet/machines/laptop/run");
        await fleet.SucceedsOnAsync("laptop", "fleet", "run");
    }

    private string NewDirectory(string name) => Directory.CreateDirectory(Path.Join(Vault.Folder, name)).FullName;

    private T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _resources.Push(resource);
        return resource;
    }
}
