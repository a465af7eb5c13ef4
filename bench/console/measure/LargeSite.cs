using Holdfast.Bench.Vault;
using Holdfast.Console.Tests;
using Holdfast.Demo.Scenarios;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Linux;

namespace Holdfast.Bench.WebConsole;

/// <summary>Fills a cluster with running roles, and a real vault with the snapshots of 100 backup jobs.</summary>
internal static class LargeSite
{
    private const int Jobs = 100;
    private const string Vault = $"{ScenarioSite.SharedDirectory}/vault";
    private const string Key = $"{ScenarioSite.SharedDirectory}/key";

    /// <param name="shared">The path of the hosts' shared directory on this machine.</param>
    public static async Task FillAsync(LabCluster cluster, Window window, string shared, int roles, int snapshots)
    {
        var host = cluster.Hosts[0];
        var each = (snapshots + Jobs - 1) / Jobs;
        await ScenarioSite.ShellAsync(
            host,
            $"""
            echo bench >{Key}
            export HOLDFAST_VAULT={Vault} HOLDFAST_PASSWORD_FILE={Key}
            holdfast vault init
            cd {ScenarioSite.SharedDirectory}
            mkdir -p items/1
            seq 20 | split -l 1 - items/1/
            holdfast backup items
            """
        );
        await SnapshotCloning.RunAsync(Path.Combine(shared, "vault"), Path.Combine(shared, "key"), Jobs, each);
        await cluster.CommandAsync(host, "vault", "set", "bench", $"location={Vault}", $"passwordFile={Key}");
        foreach (
            var batch in Enumerable.Range(1, roles).Select(Role).Concat(Enumerable.Range(1, Jobs).Select(Job)).Chunk(50)
        )
            await cluster.ApplyAsync(host, string.Join("\n---\n", batch));

        await cluster.ApplyAsync(host, Policy());
        await UntilAsync(
            "cluster",
            $"body.roles.filter(one => /^role-/.test(one.name) && one.state === 'online').length === {roles}"
        );
        await UntilAsync("vaults", $"body[0].snapshots >= {snapshots}");
        await UntilAsync("overview", $"body.coverage?.items >= {Jobs}");

        Task UntilAsync(string resource, string condition) =>
            Waiting.UntilAsync(
                () =>
                    window.Page.EvaluateAsync<bool>(
                        $"fetch('/api/v1/{resource}').then(reply => reply.ok && reply.json().then(body => {condition}))"
                    ),
                ScenarioSite.Limit,
                $"{resource} never has {condition}",
                TimeSpan.FromSeconds(2)
            );
    }

    private static string Role(int number) =>
        $"roles:\n  role-{number}:\n    resources:\n"
        + "      main: { type: process, command: [sleep, infinity], user: nobody }";

    public static string Policy() =>
        "kind: Policy\nname: bench\nuser: root\nvaults: [bench]\nschedule: on-demand\nitems:\n"
        + string.Concat(Enumerable.Range(1, 20).Select(number => $"  - directory: /items/{number}\n"));

    private static string Job(int number) =>
        $"kind: Job\nname: job-{number}\nrun: backup\nschedule: on-demand\n"
        + $"vault: {Vault}\npassword-file: {Key}\npaths: [/items/{number}]";
}
