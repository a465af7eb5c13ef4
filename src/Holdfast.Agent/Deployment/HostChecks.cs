using Holdfast.Agent.Etcd;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Deployment;
using static Holdfast.Contracts.Deployment.HostCheckResult;

namespace Holdfast.Agent.Deployment;

/// <summary>Decides whether a host can join, and what a deployment would change on it. Pure.</summary>
internal sealed class HostChecks(DeployCluster cluster, DeployRequest request, HostFacts host, long releaseBytes)
{
    public const string WorkDirectory = "/opt/holdfast-deploy";

    public const string ManualRollback =
        $"To revert it, run '{WorkDirectory}/undo' on the host. If the node has joined, run 'holdfast node evict' first "
        + "and add --evicted.";

    private const string Etcd = "etcd";
    private const long StateBytes = 512L << 20;
    private static readonly TimeSpan ClockWarning = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClockLimit = TimeSpan.FromMinutes(1);

    /// <summary>Gets the libraries and programs of a node, with their Debian packages. Only voters need etcd.</summary>
    public static IReadOnlyDictionary<string, string> Prerequisites { get; } =
        new Dictionary<string, string>
        {
            ["libstdc++.so.6"] = "libstdc++6",
            ["libsqlite3.so.0"] = "libsqlite3-0",
            ["libssl.so.3"] = "libssl3",
            ["libcrypto.so.3"] = "libssl3",
            ["libzstd.so.1"] = "libzstd1",
            ["/etc/ssl/certs/ca-certificates.crt"] = "ca-certificates",
            ["/usr/share/zoneinfo/UTC"] = "tzdata",
            ["ip"] = "iproute2",
            ["unshare"] = "util-linux",
            ["nsenter"] = "util-linux",
            ["setpriv"] = "util-linux",
            ["tar"] = "tar",
            [Etcd] = "etcd-server",
        };

    private bool IsVoter => Votes(cluster, request);

    private bool Installs => !host.Has("installed");

    private string Node => request.Node ?? host["name"].Split('.')[0].ToLowerInvariant();

    private string Address =>
        request.Address ?? (host.Has("source") || host.All("address").Count != 1 ? host["source"] : host["address"]);

    private List<string> Packages =>
        [
            .. Prerequisites
                .Where(item => host.All("missing").Contains(item.Key) && (IsVoter || item.Key != Etcd))
                .Select(item => item.Value)
                .Distinct(),
        ];

    /// <summary>The endpoints that the host must be able to connect to.</summary>
    public static IEnumerable<(string Address, int Port)> Endpoints(DeployCluster cluster, DeployRequest request)
    {
        int[] ports = Votes(cluster, request)
            ? [EtcdAddress.ClientPort, EtcdAddress.PeerPort]
            : [EtcdAddress.ClientPort];
        return cluster
            .Nodes.Where(node => node.Votes && node.HasLease)
            .SelectMany(node => ports.Select(port => (node.Address, port)))
            .Prepend((cluster.Address, cluster.Port));
    }

    public DeployPlan Plan()
    {
        HostCheck[] checks =
        [
            Check("architecture", CheckArchitecture()),
            Check(
                "systemd",
                host.Has("systemd") ? (Ok, "systemd is running.") : (Failed, "The host does not run systemd.")
            ),
            Check("packages", CheckPackages()),
            Check("installation", CheckInstallation()),
            Check("membership", CheckMembership()),
            Check("space", CheckSpace()),
            Check("clock", CheckClock()),
            Check("name", CheckName()),
            Check("address", CheckAddress()),
            Check("ports", CheckPorts()),
            Check("network", CheckNetwork()),
        ];
        return new(
            checks.All(check => check.Result != Failed),
            Node,
            Address,
            IsVoter,
            checks,
            Packages,
            [.. Changes()]
        );

        static HostCheck Check(string name, (HostCheckResult Result, string Message) found) =>
            new(name, found.Result, found.Message);
    }

    private static bool Votes(DeployCluster cluster, DeployRequest request) =>
        cluster.UsesEtcd && !request.Client && (request.Witness || cluster.NeedsVoter);

    private static string List(IEnumerable<string> items) => string.Join(", ", items);

    private IEnumerable<string> Changes()
    {
        if (Packages.Count > 0)
            yield return $"Install missing packages with apt-get: {List(Packages)}.";
        if (Packages.Contains(Prerequisites[Etcd]))
            yield return "Disable etcd.service, because Holdfast runs etcd itself.";
        if (Installs)
            yield return $"Install Holdfast {cluster.Build} in /opt/holdfast, with /usr/local/bin/holdfast and holdfast.service.";
        if (Installs && !request.Client)
            yield return "Mask sleep and hibernation.";
        yield return "Enable and start holdfast.service.";
        var kind =
            request.Client ? "client"
            : request.Witness ? "witness"
            : IsVoter ? "voting member"
            : "member";
        yield return $"Join cluster {cluster.Name} as {kind} {Node} at {Address}, with its state in /var/lib/holdfast.";
    }

    private (HostCheckResult, string) CheckArchitecture() =>
        host["system"] == "Linux x86_64"
            ? (Ok, "Linux on x86-64.")
            : (Failed, $"The host runs {host["system"]}, but Holdfast needs Linux on x86-64.");

    private HoldfastException? FindEtcdMismatch() =>
        EtcdVersions.FindProblem(
            Node,
            EtcdVersions.Parse(host["etcd-version"]),
            EtcdVersions.Parse(cluster.EtcdVersion)
        );

    private (HostCheckResult, string) CheckPackages() =>
        IsVoter && FindEtcdMismatch() is { } mismatch ? (Failed, $"{mismatch.Message} {mismatch.Hint}")
        : Packages.Count == 0 ? (Ok, $"All libraries and programs are installed{(IsVoter ? ", including etcd" : "")}.")
        : host.Has("apt") ? (Warning, $"Missing, and will be installed: {List(Packages)}.")
        : (Failed, $"The host has no apt-get. Install the equivalents of these Debian packages: {List(Packages)}.");

    private (HostCheckResult, string) CheckInstallation() =>
        host.Has("unfinished") ? (Failed, $"Another deployment is running or did not finish. {ManualRollback}")
        : Installs && host.Has("noexec")
            ? (Failed, "/opt is mounted with noexec, but Holdfast is installed and run from there.")
        : Installs ? (Ok, "Holdfast is not installed yet.")
        : host.Has("sleeps") && !request.Client
            ? (
                Failed,
                "This installation allows sleep, which is safe only for a client. Delete /opt/holdfast/.allow-sleep and install again."
            )
        : host.InstalledBuild == cluster.Build
            ? (Ok, $"Holdfast {cluster.Build} is installed already and will be used.")
        : host.InstalledBuild is { } other
            ? (
                Failed,
                $"Holdfast {other} is installed, but this node runs {cluster.Build}. Install the same version, or uninstall it."
            )
        : (Failed, "The host has an incomplete installation of Holdfast. Repair or remove it.");

    private (HostCheckResult, string) CheckMembership() =>
        host.Has("member")
        && cluster.Nodes.FirstOrDefault(node => host.All("address").Contains(node.Address)) is { } known
            ? (Failed, $"The host already belongs to a cluster, and has the address of node {known.Name} of this one.")
        : host.Has("member")
            ? (
                Failed,
                "The host already belongs to a cluster. Evict it there, stop holdfast.service and empty /var/lib/holdfast."
            )
        : host.Has("data") ? (Failed, "/var/lib/holdfast has keys or data of an earlier cluster. Move them away.")
        : (Ok, "The host belongs to no cluster.");

    private (HostCheckResult, string) CheckSpace()
    {
        // The release is there twice until the deployment ends.
        var needed = Installs ? 2 * releaseBytes : 0;
        var (release, state) = (host.FreeBytes("free-release"), host.FreeBytes("free-state"));
        return release < needed ? (Failed, $"/opt has {release >> 20} MiB free, but needs {needed >> 20} MiB.")
            : state < StateBytes
                ? (Failed, $"/var/lib/holdfast has {state >> 20} MiB free, but needs {StateBytes >> 20} MiB.")
            : (Ok, $"/opt has {release >> 20} MiB free, and /var/lib/holdfast {state >> 20} MiB.");
    }

    private (HostCheckResult, string) CheckClock()
    {
        var offset = host.ClockAhead.Duration();
        var direction = host.ClockAhead > TimeSpan.Zero ? "ahead" : "behind";
        return offset <= ClockWarning
            ? (Ok, $"The clock is within {ClockWarning.TotalSeconds:0} s of this node's.")
            : (
                offset > ClockLimit ? Failed : Warning,
                $"The host's clock is {offset.TotalSeconds:0} s {direction}. Synchronize it, for example with chrony."
            );
    }

    private (HostCheckResult, string) CheckName() =>
        !EntityName.IsValid(Node) ? (Failed, $"The host name '{Node}' is not a valid node name. Set a node name.")
        : cluster.Nodes.FirstOrDefault(node => node.Name == Node) is { } same
            ? (Failed, $"The cluster already has a node {Node}, at {same.Address}. Set another node name.")
        : (Ok, $"The name {Node} is free.");

    private (HostCheckResult, string) CheckAddress() =>
        !host.All("address").Contains(Address)
            ? (
                Failed,
                $"{(Address.Length == 0 ? "Cannot choose an address" : $"The host does not have the address {Address}")}. Set one of: {List(host.All("address"))}."
            )
        : cluster.Nodes.FirstOrDefault(node => node.Address == Address) is { } same
            ? (Failed, $"Node {same.Name} already has the address {Address}.")
        : (Ok, $"The other nodes will connect to {Address}.");

    private (HostCheckResult, string) CheckPorts()
    {
        int[] ports = IsVoter
            ? [NodeIdentity.DefaultApiPort, EtcdAddress.ClientPort, EtcdAddress.PeerPort]
            : [NodeIdentity.DefaultApiPort];
        var needed = ports.Select(port => $"{port}").ToList();
        var taken = needed.Intersect(host.All("listening")).ToList();
        return IsVoter && host.Has("etcd-service")
                ? (
                    Failed,
                    "etcd.service is enabled and uses the ports of Holdfast's own etcd. If nothing needs it: systemctl disable --now etcd"
                )
            : taken.Count > 0 ? (Failed, $"These TCP ports are in use on the host: {List(taken)}.")
            : (Ok, $"These TCP ports are free: {List(needed)}.");
    }

    private (HostCheckResult, string) CheckNetwork() =>
        host.Unreachable.Count == 0
            ? (Ok, "The host can connect to the cluster.")
            : (Failed, $"The host cannot connect to {List(host.Unreachable)}. Check routes and firewalls.");
}
