using System.Diagnostics;
using System.Text.Json;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Clusters;

/// <summary>A cluster of lab hosts, made with the product's own command line.</summary>
public sealed class LabCluster
{
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private LabCluster(LabNetwork lab, IReadOnlyList<LabHost> hosts) => (Lab, Hosts) = (lab, hosts);

    /// <summary>Gets the lab.</summary>
    public LabNetwork Lab { get; }

    /// <summary>Gets the hosts in the order in which they joined.</summary>
    public IReadOnlyList<LabHost> Hosts { get; private set; }

    /// <summary>Gets the commands that were retried.</summary>
    public RetryLog Retries { get; } = new(Environment.GetEnvironmentVariable("HOLDFAST_LAB_RETRIES"));

    /// <summary>Powers the hosts on, creates a cluster on the first and joins the others; the last one as a witness when asked, on a shared database when one is given, with the management service at an address when that is given.</summary>
    public static async Task<LabCluster> CreateAsync(LabNetwork lab, IReadOnlyList<LabHost> hosts, string profile = "lan", bool lastIsWitness = false, string? store = null, string? management = null)
    {
        foreach (var host in hosts)
        {
            await host.PowerOnAsync();
            host.StartProduct();
        }

        var cluster = new LabCluster(lab, hosts);
        await Task.WhenAll(hosts.Select(host => Waiting.UntilAsync(async () => (await host.RunAsync(["test", "-S", "/run/holdfast/agent.sock"], CommandLimit)).ExitCode == 0, CommandLimit, $"the agent of {host.Name}", Look)));
        string[] database = store is null ? [] : ["--store", store];
        await cluster.CommandAsync(hosts[0], ["cluster", "create", "lab", "--address", hosts[0].Address, "--node", hosts[0].Name, "--profile", profile, .. database, .. management is null ? (string[])["--no-management"] : ["--management-address", management]]);
        foreach (var host in hosts.Skip(1))
        {
            var token = (await cluster.QueryAsync(hosts[0], "cluster", "token")).GetProperty("token").GetString()!;
            string[] witness = lastIsWitness && host == hosts[^1] ? ["--witness"] : [];
            await cluster.CommandAsync(host, ["node", "join", "--token", token, "--address", host.Address, "--node", host.Name, .. witness]);
        }

        if (hosts.Count > 3)
            await Waiting.UntilAsync(
                cluster.HasItsVotersAsync, CommandLimit, "the voters are chosen", TimeSpan.FromMilliseconds(200));
        return cluster;
    }

    // A cluster without etcd, or of an earlier release, reports no quorum.
    private async Task<bool> HasItsVotersAsync() =>
        !(await SeeAsync(Hosts[0], "cluster")).TryGetProperty("quorum", out var quorum)
        || quorum.GetProperty("working").GetInt32() == quorum.GetProperty("target").GetInt32();

    /// <summary>Joins a host on which the product runs, and counts it among <see cref="Hosts"/>.</summary>
    public async Task JoinAsync(LabHost host, LabHost through)
    {
        var token = (await QueryAsync(through, "cluster", "token")).GetProperty("token").GetString()!;
        await CommandAsync(host, "node", "join", "--token", token, "--address", host.Address, "--node", host.Name);
        Hosts = [.. Hosts, host];
    }

    /// <summary>Runs a command of the product on a host; again, while it says that nothing was done because the store did not answer, as it is when etcd elects a leader.</summary>
    /// <returns>What it printed.</returns>
    /// <exception cref="InvalidOperationException">It exited with another code than 0.</exception>
    public async Task<string> CommandAsync(LabHost host, params string[] arguments)
    {
        var result = await TryCommandAsync(host, arguments);
        var begun = Stopwatch.StartNew();
        while (IsNothingDone(result) && begun.Elapsed < StoreLimit)
        {
            Retries.Add("store.unavailable", arguments, result, Lab.HasFault);
            result = await TryCommandAsync(host, arguments);
        }

        return result.ExitCode == 0 ? result.Output
            : throw new InvalidOperationException($"'holdfast {string.Join(' ', arguments)}' on {host.Name} exited with {result.ExitCode}: {result.Output}");
    }

    /// <summary>Moves a role and waits until it is there; again, while it went elsewhere because the lease of where it should go had just run out, as short ones do on a busy machine.</summary>
    public Task MoveAsync(LabHost asked, string role, string to) => Waiting.UntilAsync(async () =>
    {
        string[] arguments = ["role", "move", role, "--to", to, "--wait"];
        var result = await TryCommandAsync(asked, arguments);
        if (result.ExitCode == 0) return true;
        var code = IsNothingDone(result) ? "store.unavailable"
            : result.Output.TrimEnd().EndsWith("[role.elsewhere]", StringComparison.Ordinal) ? "role.elsewhere"
            : throw new InvalidOperationException($"Role {role} could not be moved to {to}: {result.Output}");
        Retries.Add(code, arguments, result, Lab.HasFault);
        return false;
    }, CommandLimit, $"role {role} to be moved to {to}", Look);

    /// <summary>Runs a command of the product on a host, whatever comes of it.</summary>
    public Task<CommandResult> TryCommandAsync(LabHost host, params string[] arguments) => host.RunAsync(["holdfast", .. arguments], CommandLimit);

    /// <summary>Runs a command with <c>--json</c>.</summary>
    public async Task<JsonElement> QueryAsync(LabHost host, params string[] arguments)
    {
        var output = await CommandAsync(host, [.. arguments, "--json"]);
        return JsonDocument.Parse(output).RootElement.Clone();
    }

    /// <summary>What a host's agent answers to a look (<see cref="LabHost.LookAsync"/>), as soon as it does: not while etcd elects a leader.</summary>
    public async Task<JsonElement> SeeAsync(LabHost host, string what)
    {
        JsonElement? seen = null;
        await Waiting.UntilAsync(async () => (seen = await host.LookAsync(what)) is not null, StoreLimit, $"{host.Name} to tell of its {what}", Look);
        return seen!.Value;
    }

    /// <summary>Writes a declaration to a host and applies it.</summary>
    public async Task ApplyAsync(LabHost host, string yaml)
    {
        await host.RunAsync(["sh", "-c", $"cat >/tmp/declaration.yaml <<'END_OF_DECLARATION'\n{yaml}\nEND_OF_DECLARATION"], CommandLimit);
        await CommandAsync(host, "apply", "-f", "/tmp/declaration.yaml");
    }

    /// <summary>A host that speaks for the cluster: it is on, its cable is in, its agent answers and has a store. Waited for while there is none.</summary>
    public async Task<LabHost> AnyAsync()
    {
        LabHost? any = null;
        await Waiting.UntilAsync(async () => (any = await TryAnyAsync()) is not null, StoreLimit, "a host that speaks for the cluster", Look);
        return any!;
    }

    /// <summary>The host that owns a role and has it online; null when none has, or nobody says so at this moment.</summary>
    public async Task<LabHost?> OwnerAsync(string role, LabHost? asked = null)
    {
        if ((asked ?? await TryAnyAsync()) is not { } host || await host.LookAsync("roles") is not { } roles) return null;
        foreach (var item in roles.EnumerateArray())
        {
            if (item.GetProperty("name").GetString() == role && item.GetProperty("state").GetString() == "online")
                return Hosts.FirstOrDefault(owner => owner.Name == item.GetProperty("owner").GetString());
        }

        return null;
    }

    /// <summary>Waits until a role is online, on the host given if one is.</summary>
    public async Task<LabHost> WaitOnlineAsync(string role, LabHost? on = null, LabHost? asked = null, TimeSpan? limit = null)
    {
        LabHost? owner = null;
        await Waiting.UntilAsync(
            async () => (owner = await OwnerAsync(role, asked)) is not null && (on is null || owner == on),
            limit ?? CommandLimit, $"role {role} to be online{(on is null ? "" : $" on {on.Name}")}", Look);
        return owner!;
    }

    private async Task<LabHost?> TryAnyAsync()
    {
        foreach (var host in Hosts.Where(host => host is { IsOn: true, IsPlugged: true }))
        {
            if (await host.LookAsync("cluster") is { } status && status.GetProperty("store").GetString() != "no-quorum") return host;
        }

        return null;
    }

    private static bool IsNothingDone(CommandResult result) =>
        result.ExitCode == 5 && result.Output.Contains("Nothing was done", StringComparison.Ordinal) && result.Output.Contains("store.unavailable", StringComparison.Ordinal);
}
