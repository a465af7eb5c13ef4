using System.Diagnostics;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>The lab of one test class: hosts with the product on them, some of them a cluster, and a folder that all hosts share.</summary>
/// <remarks>Standby agents cost an eighth of what a lab does. Those labs have them whose tests end agents, or change what a standby follows: members, keys, the store.</remarks>
public abstract class ClusterFixture(string[] nodes, string[]? spares = null, bool lastIsWitness = false, string profile = "lan", bool serviceManager = false, bool standbyAgents = false) : IAsyncLifetime
{
    /// <summary>How long anything may take: far beyond what it takes on a busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Nothing in a lab has a certificate of these, and each of hundreds of agents would read them all before its first handshake.</summary>
    private static readonly string[] NoPublicAuthorities = ["SSL_CERT_FILE=/nonexistent", "SSL_CERT_DIR=/nonexistent"];

    private readonly List<LabHost> _spares = [];
    private readonly TempDirectory _beats = new("holdfast-beats-");

    /// <summary>Gets the lab.</summary>
    public LabNetwork Lab { get; private set; } = null!;

    /// <summary>Gets the cluster.</summary>
    public LabCluster Cluster { get; private set; } = null!;

    /// <summary>Gets the first host that is not part of the cluster from the start; the product runs on it.</summary>
    public LabHost Spare => _spares[0];

    /// <summary>Gets or sets the shared database that the cluster is made on, from <see cref="PrepareAsync"/>; null for etcd.</summary>
    protected string? Store { get; set; }

    /// <summary>Gets or sets the virtual address of the management service, from <see cref="PrepareAsync"/>; null for a cluster without one.</summary>
    protected string? Management { get; set; }

    /// <summary>Gets the variables that the product runs with, each as NAME=VALUE.</summary>
    protected virtual IReadOnlyList<string> Variables => [];

    /// <summary>Gets the folder of the build that the hosts start with.</summary>
    protected virtual string Product => Repository.Product;

    /// <summary>Gets the folder of a second build that they can upgrade to; null for none.</summary>
    protected virtual string? NextProduct => null;

    /// <summary>Gets a directory with the etcd that the hosts run; null for this machine's.</summary>
    protected virtual string? EtcdDirectory => null;

    /// <summary>Gets what the hosts' addresses begin with.</summary>
    protected virtual string Subnet => new LabOptions().Subnet;

    /// <summary>Gets what the hosts' addresses on a second network begin with; null for none.</summary>
    protected virtual string? SecondSubnet => null;

    /// <summary>Gets a second disk that each host has for itself; null for none.</summary>
    protected virtual Holdfast.Lab.Disks.DataDisk? DataDisk => null;

    /// <summary>Gets the folder of the services' beats, <c>/opt/beats</c> on every host.</summary>
    private string BeatFolder => _beats.Path;

    /// <summary>Finds a host by its name.</summary>
    public LabHost this[string name] => Lab.Hosts.First(host => host.Name == name);

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (ClusterFactAttribute.Problem is not null) return; // Every test of the class is skipped.

        try
        {
            await CreateAsync();
        }
        catch (Exception failure) when (failure is InvalidOperationException or IOException)
        {
            throw new LabSetupException(failure);
        }

        BeginTest();
    }

    private async Task CreateAsync()
    {
        File.SetUnixFileMode(BeatFolder, (UnixFileMode)0b111_111_111); // The services run as nobody.
        Lab = await LabNetwork.CreateAsync(new LabOptions
        {
            ProductFolder = Product,
            NextProductFolder = NextProduct,
            ServiceManager = serviceManager,
            ProductCommand = ["env", .. NoPublicAuthorities, .. Variables, "holdfast-leash", .. ShippedUnit.LeashOptions, .. standbyAgents ? (string[])[] : ["--no-standby-agent"], "--", "holdfast", "agent"],
            Environment = new Dictionary<string, string> { ["DOTNET_EnableWriteXorExecute"] = "0" }, // A thousand commands start as fast as an agent does.
            Subnet = Subnet,
            SecondSubnet = SecondSubnet,
            DataDisk = DataDisk,
            Folders = new Dictionary<string, string>
            {
                ["/opt/samples"] = Path.Combine(Repository.Root, "samples"),
                ["/opt/services"] = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd.Tests", "Services"),
                ["/opt/beats"] = BeatFolder,
            }.Concat(EtcdDirectory is null ? [] : [new("/usr/local/sbin", EtcdDirectory)]).ToDictionary(),
        });
        await PrepareAsync();
        List<LabHost> hosts = [];
        foreach (var name in nodes) hosts.Add(await Lab.AddHostAsync(name));
        foreach (var name in spares ?? []) _spares.Add(await Lab.AddHostAsync(name));
        Cluster = await LabCluster.CreateAsync(Lab, hosts, profile, lastIsWitness, Store, Management);
        foreach (var spare in _spares)
        {
            await spare.PowerOnAsync();
            spare.StartProduct();
            await AgentAnswersAsync(spare);
        }

        await FinishAsync();
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        if (Lab is not null) await Lab.DisposeAsync();
        _beats.Dispose();
    }

    /// <summary>Brings back what an earlier test took away: power, cables, nodes, roles.</summary>
    public async Task ReadyAsync()
    {
        Cluster.Retries.RequiresFault = false;
        foreach (var host in Cluster.Hosts)
        {
            await host.HealAsync();
            if (!host.IsOn) await host.PowerOnAsync();
        }

        foreach (var host in Cluster.Hosts.Concat(_spares).Where(host => host.IsOn)) await AgentAnswersAsync(host);
        await AllUpAsync();
        // Also active nodes: the losses of several tests would add up to a quarantine.
        foreach (var host in Cluster.Hosts) await UntilAsync(() => Cluster.Hosts[0].ResumeNodeAsync(host.Name), $"{host.Name} is resumed");
        foreach (var role in await OwnRolesAsync(Cluster.Hosts[0])) await UntilAsync(() => Cluster.Hosts[0].DeleteAsync($"roles/{role.Text("name")}"), $"role {role.Text("name")} of an earlier test is deleted");
        foreach (var host in Cluster.Hosts)
            await UntilAsync(async () => (await OwnRolesAsync(host)).Count == 0, "no role is left from an earlier test");
        foreach (var file in Directory.EnumerateFiles(BeatFolder)) File.Delete(file);
        BeginTest();
    }

    /// <summary>Waits until every node is up in the eyes of every node.</summary>
    public async Task AllUpAsync()
    {
        foreach (var host in Cluster.Hosts)
        {
            await UntilAsync(
                async () => (await host.LookAsync("nodes"))?.EnumerateArray() is { } list && list.Count(node => node.Text("state") == "up") == nodes.Length,
                $"every node is up, as {host.Name} sees it");
        }
    }

    /// <summary>Waits until every etcd member works. A node that has just started can be up before that.</summary>
    public async Task AllVotingAsync()
    {
        foreach (var host in Cluster.Hosts)
        {
            await UntilAsync(
                async () => (await host.LookAsync("cluster"))?.Text("store") == "ok",
                $"every voter votes, as {host.Name} sees it");
        }
    }

    /// <summary>Waits for a condition; when it does not come, the failure shows the cluster as each host sees it.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Waiting.UntilAsync(condition, Limit, what, TimeSpan.FromMilliseconds(50));
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException($"{exception.Message}\n{await DescribeAsync()}", exception);
        }
    }

    /// <summary>Waits for a condition.</summary>
    public Task UntilAsync(Func<bool> condition, string what) => UntilAsync(() => Task.FromResult(condition()), what);

    /// <summary>Waits for the right data, or for a former owner to stop. A test that fails here is never rerun.</summary>
    public Task UntilSafeAsync(Func<Task<bool>> condition, string what) => Safety.CheckAsync(() => UntilAsync(condition, what));

    /// <inheritdoc cref="UntilSafeAsync(Func{Task{bool}}, string)"/>
    public Task UntilSafeAsync(Func<bool> condition, string what) => Safety.CheckAsync(() => UntilAsync(condition, what));

    /// <summary>Waits until a role is online, on the host given if one is.</summary>
    public async Task<LabHost> OnlineAsync(string role, LabHost? on = null, LabHost? asked = null)
    {
        LabHost? owner = null;
        await UntilAsync(
            async () => (owner = await Cluster.OwnerAsync(role, asked)) is not null && (on is null || owner == on),
            $"role {role} is online{(on is null ? "" : $" on {on.Name}")}");
        return owner!;
    }

    /// <summary>
    /// Waits until a node's lease records the roles that it has now. A disk with <c>fence: lease</c> whose owner is lost before that
    /// fails over 46 s later (leases rule 27), which leaves little of <see cref="Limit"/>.
    /// </summary>
    public async Task RenewedAsync(LabHost host)
    {
        for (var renewal = 0; renewal < 2; renewal++) // The first may have been sent already.
        {
            var since = BootClock.Now;
            await UntilAsync(
                async () => (BootClock.Now - since).TotalMilliseconds > (await Cluster.NodeAsync(host, host.Name)).GetProperty("leaseAgeMs").GetDouble(),
                $"{host.Name} renews its lease");
        }
    }

    /// <summary>
    /// Waits until a reconnected node keeps its lease. It is up before its etcd member has replaced its peer connections,
    /// and a renewal that is lost there waits out the commit timeout of 2 s, which ends a short lease once more.
    /// </summary>
    public Task SettledAsync(LabHost host)
    {
        var (incarnation, since) = (0L, Stopwatch.StartNew());
        return UntilAsync(
            async () =>
            {
                var node = await Cluster.NodeAsync(host, host.Name);
                if (node.Text("state") != "up" || node.Number("incarnation") != incarnation) since.Restart();
                incarnation = node.Number("incarnation");
                return since.Elapsed > TimeSpan.FromSeconds(3);
            },
            $"{host.Name} keeps its lease");
    }

    /// <summary>Kills a host's agent, and waits until its standby has adopted a role. A cold start could outlast the lease.</summary>
    public async Task ReplaceAgentAsync(LabHost host, string role)
    {
        await UntilAsync(() => host.Find(ProductProcess.StandbyAgent).Count == 1, $"{host.Name} has a standby agent");
        var before = AdoptionsIn(await Cluster.SeeAsync(host, Events())).ToList();
        host.Send(Assert.Single(host.Find(ProductProcess.Agent)), Signal.Kill);
        await UntilAsync(async () => await host.LookAsync(Events()) is { } events && AdoptionsIn(events).Except(before).Any(), $"the next agent of {host.Name} adopts {role}");

        string Events() => $"events?node={host.Name}&role={role}";

        static IEnumerable<string> AdoptionsIn(System.Text.Json.JsonElement events) => events.EnumerateArray().Where(item => item.Text("kind") == "role.adopted").Select(item => item.GetRawText());
    }

    /// <summary>Waits until the agent of a host answers.</summary>
    public Task AgentAnswersAsync(LabHost host) =>
        UntilAsync(async () => (await host.RunAsync(["test", "-S", "/run/holdfast/agent.sock"], Limit)).ExitCode == 0, $"the agent of {host.Name} answers");

    /// <summary>Makes a host one that belongs to no cluster.</summary>
    public async Task ClearAsync(LabHost host)
    {
        await host.StopProductAsync();
        await host.ShellAsync("rm -rf /var/lib/holdfast/*");
        host.StartProduct();
        await AgentAnswersAsync(host);
    }

    /// <summary>What clients read from an address; empty when nobody answers.</summary>
    public async Task<string> AskAsync(string address, int port)
    {
        var answer = await Lab.Client.RunAsync(["timeout", "2", "bash", "-c", $"exec 3<>/dev/tcp/{address}/{port} && cat <&3"], Limit);
        return answer.ExitCode == 0 ? answer.Output.Trim() : "";
    }

    /// <summary>A receiver of spans, in a folder of its own below that of the beats.</summary>
    internal async Task<LabSpans> ReceiveSpansAsync(string folder)
    {
        var spans = new LabSpans(Path.Combine(BeatFolder, folder));
        spans.Start(Lab.Client, $"/opt/beats/{folder}");
        await UntilAsync(() => spans.IsListening, "the receiver of spans listens"); // An exporter drops a batch that is refused.
        return spans;
    }

    /// <summary>Plugs the hosts of the cluster into something that can switch them off.</summary>
    internal Task<PowerStrip> PlugInAsync() => PowerStrip.CreateAsync(this, Path.Combine(BeatFolder, "power"));

    /// <summary>Where this process finds a file that the hosts have in <c>/opt/beats</c>.</summary>
    internal string PathOfShared(string file) => Path.Combine(BeatFolder, file);

    internal BeatLog Beats(string role) => new(Path.Combine(BeatFolder, role));

    /// <summary>The numbers that a service or a client wrote down, one a line.</summary>
    internal IReadOnlyList<int> Numbers(string file)
    {
        var path = Path.Combine(BeatFolder, file);
        return File.Exists(path) && File.ReadAllText(path) is var text ? [.. text[..(text.LastIndexOf('\n') + 1)].Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)] : [];
    }

    /// <summary>The whole lines that a service or a job wrote down.</summary>
    internal IReadOnlyList<string> Lines(string file) =>
        Path.Combine(BeatFolder, file) is var path && File.Exists(path) && File.ReadAllText(path) is var text ? text[..(text.LastIndexOf('\n') + 1)].Split('\n', StringSplitOptions.RemoveEmptyEntries) : [];

    /// <summary>Sets up what hosts must find when they are made.</summary>
    protected virtual Task PrepareAsync() => Task.CompletedTask;

    /// <summary>Sets up what needs the cluster.</summary>
    protected virtual Task FinishAsync() => Task.CompletedTask;

    private void BeginTest() => (Lab.HasFault, Cluster.Retries.RequiresFault) = (false, true);

    // The role that the cluster came with stays.
    private async Task<IReadOnlyList<System.Text.Json.JsonElement>> OwnRolesAsync(LabHost host) => [.. (await Cluster.RolesAsync(host)).Where(role => role.Text("name") != "management")];

    private async Task<string> DescribeAsync()
    {
        if (Cluster is null) return "";
        var text = new System.Text.StringBuilder();
        foreach (var host in Cluster.Hosts.Where(host => host.IsOn))
        {
            text.AppendLine($"--- as {host.Name} sees it, after {host.Resets} resets").AppendLine((await Cluster.TryCommandAsync(host, "cluster", "status")).Output);
            text.AppendLine((await Cluster.TryCommandAsync(host, "events", "--node", host.Name, "--limit", "25")).Output);
        }

        return text.ToString();
    }
}
