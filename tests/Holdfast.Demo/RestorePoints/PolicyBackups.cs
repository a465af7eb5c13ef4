using System.Text.Json;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>Runs the policy's backup job of one writer, and records the snapshots of the runs that succeed.</summary>
/// <param name="host">A node that keeps its power.</param>
internal sealed class PolicyBackups(LabCluster cluster, LabHost host, IRecordWriter writer, string job)
{
    public const string Vault = "office";

    private const string AllRoles = """
        items:
          - shared-volume: "*"
          - database: "*"
        """;

    // The policy of docs/guides/backup-policies.md, which would wait a minute before a retry.
    private const string Policy = $$"""
        kind: Policy
        name: roles
        user: root
        vaults: [{{Vault}}]
        schedule: { when: every 1h, retries: { back-off: 2s } }
        retention: { keep: { within: 30d } }
        rpo: 2h
        """;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<string, long> _acknowledgedBefore = [];
    private string _run = "";

    public IRecordWriter Writer => writer;

    public static async Task ApplyPolicyAsync(
        LabCluster cluster,
        LabHost host,
        string every = "1h",
        string items = AllRoles
    )
    {
        await Waiting.UntilAsync(
            async () => (await cluster.TryCommandAsync(host, "policy", "list")).ExitCode == 0,
            Limit,
            "the management service answers",
            Interval
        );
        await ShellAsync(
            host,
            $"""
            head -c 32 /dev/urandom | base64 | install -m 600 /dev/stdin {SharedDirectory}/password
            holdfast vault init --vault {SharedDirectory}/vault --password-file {SharedDirectory}/password
            holdfast vault set {Vault} location={SharedDirectory}/vault passwordFile={SharedDirectory}/password
            """
        );
        var policy = Policy.Replace("every 1h", $"every {every}", StringComparison.Ordinal);
        await cluster.ApplyAsync(host, $"{policy}\n{items}");
    }

    public static async Task<PolicyBackups> FindAsync(LabCluster cluster, LabHost host, IRecordWriter writer)
    {
        string? found = null;
        await Waiting.UntilAsync(
            async () => (found = await FindJobAsync()) is not null,
            Limit,
            $"the policy has a job for {writer.Directory}",
            Interval
        );
        return new(cluster, host, writer, found!);

        async Task<string?> FindJobAsync()
        {
            var jobs = (await cluster.SeeAsync(host, "jobs")).EnumerateArray();
            foreach (
                var name in jobs.Where(job => Text(job, "kind") == writer.JobKind).Select(job => Text(job, "name"))
            )
            {
                var declaration = Text(await cluster.SeeAsync(host, $"jobs/{name}"), "declaration");
                if (declaration.Contains(writer.Directory, StringComparison.Ordinal))
                    return name;
            }

            return null;
        }
    }

    /// <summary>Requests a run, and returns when it has begun.</summary>
    public async Task BeginAsync()
    {
        var acknowledged = await writer.ReadAcknowledgedAsync(host);
        _run = Text(await cluster.QueryAsync(host, "job", "run", job), "run");
        _acknowledgedBefore[_run] = acknowledged;
        await AwaitRunAsync("started");
    }

    /// <summary>Waits for the end of the requested run, and describes it.</summary>
    public async Task<(bool Succeeded, string Description)> EndAsync()
    {
        var run = await AwaitRunAsync("ended");
        return (
            Succeeded(run),
            $"{writer.Directory}: {Text(run, "status")} on {Text(run, "node")} "
                + $"in attempt {run.GetProperty("attempts")}: {Text(run, "reason")}"
        );
    }

    /// <summary>The snapshots of all runs that succeeded, including scheduled ones, with the record that each must reach.</summary>
    public async Task<IReadOnlyList<(string Snapshot, long Acknowledged)>> ListSucceededAsync() =>
        [
            .. from run in (await ReadRunsAsync()).Reverse()
            where Succeeded(run)
            select (Text(run, "snapshot"), _acknowledgedBefore.GetValueOrDefault(Text(run, "id"))),
        ];

    public Task PauseAsync() => cluster.CommandAsync(host, "job", "pause", job);

    private static bool Succeeded(JsonElement run) => Text(run, "state") == "completed";

    private static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";

    private async Task<IEnumerable<JsonElement>> ReadRunsAsync()
    {
        var detail = await cluster.SeeAsync(host, $"jobs/{job}");
        var runs = detail.GetProperty("runs").EnumerateArray().ToList();
        if (detail.GetProperty("job").TryGetProperty("present", out var run) && run.ValueKind == JsonValueKind.Object)
            runs.Add(run);
        return runs;
    }

    private async Task<JsonElement> AwaitRunAsync(string time)
    {
        List<JsonElement> found = [];
        await Waiting.UntilAsync(
            async () =>
                (found = [.. (await ReadRunsAsync()).Where(run => Text(run, "id") == _run && Text(run, time) != "")])
                    is [_, ..],
            Limit,
            $"run {_run} of {job} has {time}",
            Interval
        );
        return found[0];
    }
}
