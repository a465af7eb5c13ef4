using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Databases;
using Holdfast.Management.Tests.Databases;
using Holdfast.Management.Tests.Fleet;
using Holdfast.Management.Tests.Reports;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Monitoring;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed partial class MonitoringTests(MonitoredCluster cluster) : IClassFixture<MonitoredCluster>
{
    private DevService Dev => cluster.Dev;

    [Fact]
    public async Task Every_query_of_the_dashboard_returns_data()
    {
        var prometheus = cluster.Prometheus;
        var dashboard = JsonElement.Parse(
            await File.ReadAllTextAsync(PrometheusServer.Shipped("grafana-dashboard.json"))
        );
        var variable = dashboard.GetProperty("templating").GetProperty("list")[1].Text("query")!.Split('(', ',', ')');
        var job = (await prometheus.GetAsync($"label/{variable[2].Trim()}/values?match[]={variable[1]}"))[0]
            .GetString();

        Dictionary<string, JsonElement[]> results = [];
        foreach (var panel in dashboard.GetProperty("panels").EnumerateArray())
        {
            var target = Assert.Single(panel.GetProperty("targets").EnumerateArray());
            var query = target.Text("expr")!.Replace("$job", job, StringComparison.Ordinal);
            var series = await Wait.ForValueAsync(() => prometheus.QueryAsync(query), found => found.Length > 0, query);
            foreach (var label in Word().Matches(target.Text("legendFormat") ?? "").Select(match => match.Value))
                Assert.NotNull(series[0].GetProperty("metric").Text(label));
            results[panel.Text("title")!] = series;
        }

        Assert.Equal("1", Assert.Single(results["Failing jobs"]).GetProperty("value")[1].GetString());
        Assert.Equal("0", Assert.Single(results["Nodes down"]).GetProperty("value")[1].GetString());
    }

    [Fact]
    public async Task The_metrics_and_labels_of_every_rule_exist_and_a_failed_job_raises_one_alert()
    {
        var prometheus = cluster.Prometheus;

        // A replicated database needs several nodes, so its metrics come from the exporter with a sample status.
        var replicated = new StringBuilder();
        DatabaseMetrics.Write(replicated, [SampleDatabase.Healthy]);
        var groups = (await prometheus.GetAsync("rules")).GetProperty("groups").EnumerateArray();
        var rules = groups.SelectMany(group => group.GetProperty("rules").EnumerateArray());
        foreach (var term in rules.SelectMany(rule => rule.Text("query")!.Split(" unless ")))
        {
            var parts = RuleExpression().Match(term);
            Assert.True(parts.Success, term);
            var (metric, labels) = (parts.Groups["metric"].Value, parts.Groups["labels"].Value.Split(", "));
            var selector = $"{metric}{{{string.Join(',', labels.Select(label => $"{label}!=''"))}}}";
            if (metric.StartsWith("holdfast_postgresql_", StringComparison.Ordinal))
                Assert.Contains($"\n{metric}{{{labels[1]}=", replicated.ToString());
            else
                await Wait.ForValueAsync(() => prometheus.QueryAsync(selector), found => found.Length > 0, selector);
        }

        var alerts = await Wait.ForValueAsync(
            () => prometheus.QueryAsync("ALERTS{alertname='HoldfastJobFailed'}"),
            found => found.Length > 0
        );
        Assert.Equal("export", Assert.Single(alerts).GetProperty("metric").Text("name"));
    }

    [Fact]
    public async Task The_report_has_the_runs_gaps_verification_and_vault_sizes_in_every_format()
    {
        var report = await ReportAsync(report => report.Warnings is [] && report.Vaults.All(one => one.SizeBytes > 0));

        Assert.Equal(("export", 1), (report.Jobs![0].Name, report.Jobs[0].Failed));
        Assert.Contains(report.Jobs, job => job is { Name: "documents", Succeeded: 1, Problems: 0 });
        Assert.Contains(report.Fleet!, machine => machine is { Name: "laptop", Succeeded: > 0, Problems: 0 });
        Assert.Contains(report.Gaps!, gap => IsData(gap.Item) && gap.Kind == "no-off-node-copy");
        Assert.Contains(report.Verification!, item => IsData(item.Item) && item.Status == "passed");
        var vaults = report.Vaults.ToDictionary(vault => vault.Name);
        var size = new DirectoryInfo(cluster.Vault.Location)
            .GetFiles("*", SearchOption.AllDirectories)
            .Sum(file => file.Length);
        Assert.Equal(size, vaults["office"].SizeBytes);
        Assert.InRange(vaults["office"].GrowthBytes!.Value, 23 * 16384, 26 * 16384);
        Assert.InRange(vaults["office"].BytesPerDay!.Value, 23 * 16384, 25 * 16384);
        Assert.Equal(1 << 20, vaults["fleet:laptop"].SizeBytes + vaults["fleet:laptop"].FreeBytes);
        Assert.Equal("unknown", vaults["fleet:laptop"].Forecast);

        using var viewer = await Dev.WithTokenAsync("viewer");
        var printed = Encoding.UTF8.GetBytes(await Dev.RunAsync(0, ["report", "show", "--csv"]));
        foreach (var csv in (byte[][])[printed, await viewer.Http.GetByteArrayAsync("api/v1/report/csv")])
        {
            var rows = ReportContentTests.ParseCsv(csv);
            Assert.Contains("login;'=1+1 password=***masked***", rows.Single(row => row["name"] == "export")["detail"]);
            Assert.Equal($"{size}", rows.Single(row => row["name"] == "office")["size_bytes"]);
        }

        Assert.Contains("- documents: 1 run succeeded, 0 failed.", await Dev.RunAsync(0, ["report", "show"]));

        bool IsData(string item) => item.Contains(cluster.Data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopped_fleet_server_and_a_missing_vault_are_unknown_and_the_rest_is_still_reported()
    {
        var gone = new
        {
            location = Path.Join(cluster.Vault.Folder, "gone"),
            passwordFile = $"{cluster.Vault.Folder}/key",
        };
        await Dev.Admin.PutAsync("vaults/gone", gone);
        await Dev.RunAsync(0, ["role", "stop", DevFleet.Role, "--wait"]);
        try
        {
            var report = await ReportAsync(report =>
                report.Vaults.Any(vault =>
                    vault.Note?.StartsWith("It is unreachable", StringComparison.Ordinal) == true
                )
                && report.Vaults.Count(vault => vault.SizeBytes is null) == 2
            );

            Assert.Null(report.Fleet);
            Assert.NotEmpty(report.Jobs!);
            Assert.EndsWith("2 vaults not measured, report incomplete", report.Headline);
        }
        finally
        {
            (await Dev.Admin.SendAsync(HttpMethod.Delete, "vaults/gone")).Dispose();
            await Dev.RunAsync(0, ["role", "start", DevFleet.Role, "--wait"]);
        }
    }

    private async Task<SummaryReport> ReportAsync(Func<SummaryReport, bool> condition)
    {
        return Read(await Dev.Admin.WaitForAsync("report", json => condition(Read(json))));

        static SummaryReport Read(JsonElement json) => json.Deserialize(ReportJson.Default.SummaryReport)!;
    }

    [GeneratedRegex(
        @"^\w+ by ?\((?<labels>[\w, ]+)\) \((delta\()?(?<metric>\w+)(\{[^}]*\})?(\[\w+\]\))?\)( [=<>]+ [\d *]+)?$"
    )]
    private static partial Regex RuleExpression();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
