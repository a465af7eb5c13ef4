using Holdfast.Lab;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Bench.Failover;

/// <summary>Pacemaker and Corosync on lab hosts, without fencing.</summary>
/// <param name="Totem">More settings for Corosync's <c>totem</c> section.</param>
internal sealed record Pacemaker(string Timing, string Totem, int MonitorSeconds)
{
    public const string Name = "pacemaker";

    public static readonly Pacemaker Default = new("default", "", MonitorSeconds: 10);

    // knet would derive its link checks from the token. Those of such a short one keep breaking the ring.
    public static readonly Pacemaker Tuned = new(
        "tuned",
        "token: 300\ntoken_coefficient: 0\n"
            + "interface {\nlinknumber: 0\nknet_ping_interval: 200\nknet_ping_timeout: 1000\nknet_pong_count: 1\n}\n",
        MonitorSeconds: 1
    );

    // A panicking Pacemaker writes to sysrq-trigger, which no namespace confines. Its state and logs go to the state
    // disk, where writes are counted.
    private const string Prepare = """
        [ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
        for directory in /var/lib/pacemaker /var/lib/corosync /var/log/pacemaker; do
            cp -a --parents $directory /var/lib/holdfast
            mount --bind /var/lib/holdfast$directory $directory
        done
        mkdir -p /run/resource-agents
        printf '%s\n' "$0" >/etc/corosync/corosync.conf
        corosync
        """;

    private readonly string _configure = $"""
        crm_attribute --name stonith-enabled --update false
        cibadmin --replace --scope resources --xml-text '<resources><group id="echo">
          <meta_attributes id="meta"><nvpair id="sticky" name="resource-stickiness" value="100"/></meta_attributes>
          <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
            <instance_attributes id="where"><nvpair id="ip" name="ip" value="{Stalls.Address}"/></instance_attributes>
            <operations><op id="check-address" name="monitor" interval="{MonitorSeconds}s"/></operations>
          </primitive>
          <primitive id="service" class="ocf" provider="heartbeat" type="anything">
            <instance_attributes id="what">
              <nvpair id="program" name="binfile" value="/usr/bin/perl"/>
              <nvpair id="script" name="cmdline_options" value="{Stalls.Service}"/>
            </instance_attributes>
            <operations><op id="check-service" name="monitor" interval="{MonitorSeconds}s"/></operations>
          </primitive>
        </group></resources>'
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public async Task StartAsync(LabNetwork lab)
    {
        var nodes = lab.Hosts.Select(
            (host, index) => $"node {{\nname: {host.Name}\nnodeid: {index + 1}\nring0_addr: {host.Address}\n}}\n"
        );
        var corosync =
            $"totem {{\nversion: 2\ncluster_name: bench\n{Totem}}}\nquorum {{\nprovider: corosync_votequorum\n}}\n"
            + $"system {{\nmove_to_root_cgroup: no\n}}\nnodelist {{\n{string.Concat(nodes)}}}";
        foreach (var host in lab.Hosts)
        {
            await host.PowerOnAsync();
            await RunAsync(host, Prepare, corosync);
            host.Start(["pacemakerd"], log: Name);
        }

        await Waiting.UntilAsync(HasQuorumAsync, Limit, "Pacemaker to elect a coordinator", TimeSpan.FromSeconds(1));
        await RunAsync(lab.Hosts[0], _configure);

        async Task<bool> HasQuorumAsync() =>
            (await lab.Hosts[0].RunAsync(["crm_mon", "-1"], Limit)).Output.Contains(
                "with quorum",
                StringComparison.Ordinal
            );
    }

    /// <summary>Moves the service away from a host, and then lets it run there again.</summary>
    public static Task MoveAsync(LabHost owner) =>
        RunAsync(owner, "crm_resource -r echo --move; crm_resource --wait; crm_resource -r echo --clear");

    public static IReadOnlyList<int> Daemons(LabHost host) =>
        host.Find(command =>
            command is [var program, ..] && (program == "corosync" || program.Contains(Name, StringComparison.Ordinal))
        );

    private static async Task RunAsync(LabHost host, params string[] script)
    {
        if (await host.RunAsync(["sh", "-ec", .. script], Limit) is { ExitCode: not 0 } failed)
            throw new InvalidOperationException($"A Pacemaker command failed on {host.Name}: {failed.Output}");
    }
}
