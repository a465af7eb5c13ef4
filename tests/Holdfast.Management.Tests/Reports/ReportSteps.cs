using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Reports;

/// <summary>What the tests of reports share, through the API and in the browser.</summary>
internal static class ReportSteps
{
    public static Task DeclareAsync(this DevService dev, string yaml) => dev.RunAsync(0, ["apply", "-f", "-"], yaml);

    public static Task SetMailChannelAsync(this DevService dev, int port, string to = "ops@example.org") =>
        dev.Admin.PutAsync(
            "channels/mail",
            new
            {
                name = "mail",
                mail = new
                {
                    host = "127.0.0.1",
                    port,
                    security = "none",
                    from = "holdfast@example.org",
                    to = (string[])[to],
                },
            }
        );

    /// <summary>Runs a backup, its verification and a job that fails.</summary>
    /// <returns>The directory that was backed up.</returns>
    public static async Task<string> RunSampleJobsAsync(this DevService dev, KnownVault vault)
    {
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        var scratch = Directory.CreateDirectory(Path.Join(vault.Folder, "scratch")).FullName;
        await File.WriteAllBytesAsync(Path.Join(data, "file"), RandomNumberGenerator.GetBytes(4 << 20));
        var job =
            $"kind: Job, schedule: on-demand, user: {Environment.UserName}, retries: {{ permanent: 0, transient: 0 }}";
        var missing = $"{vault.Folder}/<b>no</b> login;=1+1 password=Hunter2x";
        var target = $"vault: {vault.Location}, password-file: {vault.Folder}/key";
        await dev.DeclareAsync(
            $$"""
            { {{job}}, name: documents, run: backup, {{target}}, paths: [{{data}}] }
            ---
            { {{job}}, name: verify, run: proof, {{target}}, scratch: {{scratch}} }
            ---
            { {{job}}, name: export, run: check, vault: '{{missing}}', password-file: {{vault.Folder}}/key }
            """
        );
        await dev.RunAsync(0, ["job", "run", "documents", "--wait"]);
        await dev.RunAsync(0, ["job", "run", "verify", "--wait"]);
        await dev.RunAsync(4, ["job", "run", "export", "--wait"]);
        return data;
    }

    /// <summary>Adds eight days of hourly measurements, from 1 MiB to almost 4 MiB, and has the vault measured again.</summary>
    public static async Task AddPastSizesAsync(this DevService dev, KnownVault vault)
    {
        var database = Directory.GetFiles(dev.State, "history.db", SearchOption.AllDirectories).Single();
        var sql = $"""
            DELETE FROM samples WHERE chart IN ('vaultsize', 'vaultfree');
            INSERT INTO samples
            SELECT 'vaultsize', seconds, '{vault.Name}', at / seconds * seconds * 1000, count(*), sum(size), max(size)
            FROM (SELECT unixepoch() - value * 3600 AS at, (256 - value) * 16384 AS size FROM generate_series(1, 192)),
                (SELECT column1 AS seconds FROM (VALUES (300), (3600), (86400)))
            GROUP BY seconds, at / seconds;
            """;
        await dev.RunAsync(0, ["role", "stop", "management", "--wait"]);
        await RecoverySteps.RunAsync("sqlite3", database, sql);
        await dev.RunAsync(0, ["role", "start", "management", "--wait"]);
        await dev.Admin.WaitForAsync("report", report =>
            report.GetProperty("warnings").GetArrayLength() == 0
            && report.GetProperty("vaults")[0].GetProperty("daysUntilFull").ValueKind == JsonValueKind.Number
        );
    }
}
