using System.Text.Json;
using Holdfast.Demo.Replication;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Mixed.StatusSample;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Mixed;

/// <summary>Restores every backup that the policy reported as successful.</summary>
internal sealed class BackupAudit(LabCluster cluster, VolumeWriter writer, Action<string> fail)
{
    private const string Vault = $"--vault {SharedDirectory}/vault --password-file {SharedDirectory}/password";

    /// <returns>The number of backups.</returns>
    public async Task<int> RestoreAllAsync(LabHost host)
    {
        var count = 0;
        var jobs = (await cluster.SeeAsync(host, "jobs"))
            .EnumerateArray()
            .ToLookup(job => Text(job, "kind"), job => Text(job, "name"));
        foreach (var kind in (string[])["backup", "database"])
        {
            List<JsonElement> runs = [];
            foreach (var job in jobs[kind])
                runs.AddRange((await cluster.SeeAsync(host, $"jobs/{job}")).GetProperty("runs").EnumerateArray());
            runs.RemoveAll(run => Text(run, "state") != "completed" || Text(run, "snapshot") == "");
            if (runs.Count == 0)
                fail($"no job of kind {kind} has succeeded");
            foreach (var run in runs)
            {
                if (
                    await (kind == "backup" ? RestoreFilesAsync(host, run) : RestoreDatabaseAsync(host, run)) is
                    { } problem
                )
                    fail($"snapshot {Text(run, "snapshot")[..8]} of run {Text(run, "id")} does not restore: {problem}");
            }

            count += runs.Count;
        }

        return count;
    }

    private static async Task<string?> RestoreDatabaseAsync(LabHost host, JsonElement run) =>
        await TryAsync(
            host,
            $"holdfast database verify {HoldfastDatabase.Role} --base {Text(run, "snapshot")} --immediate --scratch {DatabaseSite.DataMount} {Vault}"
        );

    private static async Task<string?> TryAsync(LabHost host, string script) =>
        await host.RunAsync(["sh", "-ec", script], Limit) is { ExitCode: not 0 } failed ? failed.Output : null;

    private async Task<string?> RestoreFilesAsync(LabHost host, JsonElement run)
    {
        const string Target = $"{DatabaseSite.DataMount}/restored";
        if (
            await TryAsync(
                host,
                $"rm -rf {Target}; holdfast restore {Vault} --target {Target} {Text(run, "snapshot")}"
            ) is
            { } problem
        )
            return problem;
        var started =
            BootClock.Now - (TimeProvider.System.GetUtcNow() - run.GetProperty("started").GetDateTimeOffset());
        var lost = await writer.CountLostAsync(host, Target + VolumeWriter.Journal, started);
        return lost > 0 ? $"it lacks {lost} lines that were acknowledged before it began" : null;
    }
}
