using Holdfast.Lab;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Bench.Failover;

/// <summary>Pacemaker and Corosync on lab hosts, with default timing and without fencing.</summary>
internal static class Pacemaker
{
    public const string Name = "pacemaker";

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

    private const string Configure = $"""
        crm_attribute --name stonith-enabled --update false
        cibadmin --replace --scope resources --xml-text '<resources><group id="echo">
          <meta_attributes id="meta"><nvpair id="sticky" name="resource-stickiness" value="100"/></meta_attributes>
          <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
            <instance_attributes id="where"><nvpair id="ip" name="ip" value="{Stalls.Address}"/></instance_attributes>
            <operations><op id="check-address" name="monitor" interval="10s"/></operations>
          </primitive>
          <primitive id="service" class="ocf" provider="heartbeat" type="anything">
            <instance_attributes id="what">
              <nvpair id="program" name="binfile" value="/usr/bin/perl"/>
              <nvpair id="script" name="cmdline_options" value="{Stalls.Service}"/>
            </instance_attributes>
            <operations><op id="check-service" name="monitor" interval="10s"/></operations>
          </primitive>
        </group></resources>'
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static async Task StartAsync(LabNetwork lab)
    {
        var nodes = lab.Hosts.Select(
            (host, index) => $"node {{\nname: {host.Name}\nnodeid: {index + 1}\nring0_addr: {host.Address}\n}}\n"
        );
        var corosync =
            "totem {\nversion: 2\ncluster_name: bench\n}\nquorum {\nprovider: corosync_votequorum\n}\n"
            + $"system {{\nmove_to_root_cgroup: no\n}}\nnodelist {{\n{string.Concat(nodes)}}}";
        foreach (var host in lab.Hosts)
        {
            await host.PowerOnAsync();
            await RunAsync(host, Prepare, corosync);
            host.Start(["pacemakerd"], log: Name);
        }

        await Waiting.UntilAsync(HasQuorumAsync, Limit, "Pacemaker to elect a coordinator", TimeSpan.FromSeconds(1));
        await RunAsync(lab.Hosts[0], Configure);

        async Task<bool> HasQuorumAsync() =>
            (await lab.Hosts[0].RunAsync(["crm_mon", "-1"], Limit)).Output.Contains(
                "with quorum",
                StringComparison.Ordinal
            );
    }

    public static IReadOnlyList<int> Daemons(LabHost host) =>
        host.Find(command =>
            command is [var program, ..] && (program == "corosync" || program.Contains(Name, StringComparison.Ordinal))
        );

    private static async Task RunAsync(LabHost host, params string[] script)
    {
        if (await host.RunAsync(["sh", "-ec", .. script], Limit) is { ExitCode: not 0 } failed)
            throw new InvalidOperationException($"Pacemaker could not be set up on {host.Name}: {failed.Output}");
    }
}
