using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Monitoring;

/// <summary>A real Prometheus on loopback, with the shipped rules. It scrapes one node twice, as it would two nodes.</summary>
internal sealed partial class PrometheusServer : IAsyncDisposable
{
    private readonly TempDirectory _directory = new("holdfast-prometheus-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly TestProcess _process;

    public PrometheusServer(Uri target, string token)
    {
        File.WriteAllText(
            _directory["prometheus.yml"],
            $$"""
            global: { scrape_interval: 2s, evaluation_interval: 2s }
            rule_files: ["{{Shipped("prometheus-rules.yml")}}"]
            scrape_configs:
              - job_name: holdfast
                authorization: { credentials: "{{token}}" }
                static_configs:
                  - { targets: ["{{target.Authority}}"], labels: { instance: a } }
                  - { targets: ["{{target.Authority}}"], labels: { instance: b } }
            """
        );
        string[] arguments =
        [
            $"--config.file={_directory["prometheus.yml"]}",
            $"--storage.tsdb.path={_directory["data"]}",
            "--web.listen-address=127.0.0.1:0",
        ];
        _process = TestProcess.Start(new ProcessStartInfo("prometheus", arguments));
    }

    public static string Shipped(string file) => Path.Join(DevService.Root(), "dist/share/monitoring", file);

    public async Task<JsonElement[]> QueryAsync(string expression) =>
        [.. (await GetAsync($"query?query={Uri.EscapeDataString(expression)}")).GetProperty("result").EnumerateArray()];

    public async Task<JsonElement> GetAsync(string path)
    {
        await Wait.UntilAsync(() =>
            _process.HasExited || _process.Errors.Contains("Server is ready", StringComparison.Ordinal)
        );
        Assert.False(_process.HasExited, _process.Errors);
        using var response = await _http.GetAsync($"http://{Address().Match(_process.Errors).Value}/api/v1/{path}");
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{path}: {body}");
        return JsonElement.Parse(body).GetProperty("data");
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        _process.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [GeneratedRegex(@"(?<=address=)127\.0\.0\.1:[1-9]\d*")]
    private static partial Regex Address();
}
