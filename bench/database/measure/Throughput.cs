using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Demo.Replication;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Database;

/// <summary>
/// pgbench against Holdfast and against the same servers without it. Only the measured site has power.
/// </summary>
internal static partial class Throughput
{
    // Everything that Holdfast or initdb set, except what names a file, an address or another member.
    private const string SettingsQuery = """
        select format('%s = %L', name, current_setting(name)) from pg_settings
        where source in ('configuration file', 'command line')
            and name !~ '_(file|directory|directories)$|^(primary|recovery|restore)_'
            and name not in ('synchronous_standby_names', 'listen_addresses', 'cluster_name')
        """;

    public static async Task<(Samples Holdfast, Samples Manual)> MeasureAsync(
        HoldfastDatabase holdfast,
        ManualDatabase manual,
        int rounds
    )
    {
        var primary = (await holdfast.WaitHealthyAsync()).Primary;
        var settings = await holdfast.QueryAsync(primary, SettingsQuery);
        var checksums = await holdfast.QueryAsync(primary, "show data_checksums") is ["on"];
        await Console.Error.WriteLineAsync($"Settings of both: {string.Join("; ", settings)}");
        await PrepareAsync(holdfast);
        await manual.CreateAsync(settings, checksums);
        await PrepareAsync(manual);

        Dictionary<DatabaseSite, List<double>> rates = new() { [holdfast] = [], [manual] = [] };
        DatabaseSite[] order = [holdfast, manual];
        for (var round = 0; round < rounds; round++, Array.Reverse(order))
        {
            foreach (var site in order)
            {
                rates[site].Add(await RunRoundAsync(site));
                await Console.Error.WriteLineAsync(
                    $"{(site == manual ? "Manual" : "Holdfast")}, pgbench: {rates[site][^1]:0} tps"
                );
            }
        }

        return (new Samples(rates[holdfast], "N0", "tps"), new Samples(rates[manual], "N0", "tps"));
    }

    private static async Task PrepareAsync(DatabaseSite site)
    {
        var primary = (await site.WaitHealthyAsync()).Primary;
        await PgbenchAsync(site, primary, "--initialize --init-steps dtGvp --scale 4");
        await PowerOffAsync(site);
    }

    private static async Task<double> RunRoundAsync(DatabaseSite site)
    {
        const string Load = "--client 4 --jobs 2 --protocol prepared";
        foreach (var host in site.Hosts)
            await site.BootAsync(host);
        var topology = await site.WaitHealthyAsync();
        Check(topology.Synchronous == 1, $"{topology.Synchronous} standbys are synchronous instead of one");
        await PgbenchAsync(site, topology.Primary, $"{Load} --time 9");
        var report = await PgbenchAsync(site, topology.Primary, $"{Load} --time 10 --no-vacuum");
        await PowerOffAsync(site);
        return double.Parse(Rate().Match(report).Groups[1].Value, CultureInfo.InvariantCulture);
    }

    // The checkpoints spare the next round a long recovery.
    private static async Task PowerOffAsync(DatabaseSite site)
    {
        await site.QueryAsync((await site.WaitHealthyAsync()).Primary, "checkpoint");
        foreach (var standby in (await site.WaitHealthyAsync()).Standbys)
            await site.QueryAsync(standby, "checkpoint");
        await Task.WhenAll(site.Hosts.Select(host => host.PowerOffAsync()));
    }

    private static async Task<string> PgbenchAsync(DatabaseSite site, LabHost primary, string options)
    {
        var login = site.Administrator;
        var result = await site.Lab.Client.RunAsync(
            [$"{DatabaseSite.Programs}/pgbench", .. options.Split(' ')],
            Limit,
            new Dictionary<string, string>
            {
                ["PGHOST"] = primary.Address,
                ["PGUSER"] = login.User,
                ["PGPASSWORD"] = login.Password!,
                ["PGDATABASE"] = login.Database,
                ["PGSSLMODE"] = "require",
            }
        );
        Check(result.ExitCode == 0, $"pgbench {options} failed: {result.Output}");
        return result.Output;
    }

    [GeneratedRegex("^tps = ([0-9.]+)", RegexOptions.Multiline)]
    private static partial Regex Rate();
}
