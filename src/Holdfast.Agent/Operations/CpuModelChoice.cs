using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Linux.Qemu;
using static Holdfast.Agent.Resources.VirtualMachines.GuestProcessor;

namespace Holdfast.Agent.Operations;

/// <summary>Gives a new guest the best processor model that its possible owners have, and keeps it (ADR 183).</summary>
internal sealed class CpuModelChoice(NodeName self, PeerClient? peers, ClusterView view, int format)
{
    private const string Path = "v1/peer/processor";

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(NodeName Node, string Accelerator), Task<HostProcessor?>> _answers = [];

    public List<string> Warnings { get; } = [];

    public static void MapEndpoints(NodeRoutes routes) =>
        routes.MapPeer(
            $"GET /{Path}",
            () => PeerJson.Default.HostProcessor,
            async http =>
                await ReadHereAsync(http.Query("accel") == "tcg" ? "tcg" : "kvm", http.RequestAborted)
                ?? throw new HoldfastException(ErrorKind.Unavailable, "node.answer", "qemu did not answer.")
        );

    public async Task<RoleSpec> WithModelAsync(RoleSpec? present, RoleSpec role, CancellationToken cancellationToken)
    {
        if (GuestOf(role) is not { } guest || guest.Text(Key) is not null)
            return role;

        // An existing guest keeps its processor, which is the baseline if none is recorded.
        var model =
            GuestOf(present) is { } existing ? existing.Text(Key)
            : format >= FlagsFormat ? await ChooseAsync(role, AcceleratorOf(guest), cancellationToken)
            : null;
        if (model is null)
            return role;
        var next = guest with { Properties = guest.Properties.SetItem(Key, PropertyValue.Of(model)) };
        return role with { Resources = role.Resources.Replace(guest, next) };
    }

    private static ResourceSpec? GuestOf(RoleSpec? role) =>
        role?.Resources.FirstOrDefault(resource => resource.Type == VirtualMachineRoles.ResourceType);

    private async Task<string?> ChooseAsync(RoleSpec role, string accelerator, CancellationToken cancellationToken)
    {
        var owners = view
            .Nodes.Values.Select(node => node.Value)
            .Where(node => node.Intent != NodeIntent.Evicted && view.MayOwn(role, node.Name))
            .ToList();
        foreach (var node in owners.Where(node => !_answers.ContainsKey((node.Name, accelerator))))
            _answers[(node.Name, accelerator)] = AskAsync(node, accelerator, cancellationToken);
        var hosts = await Task.WhenAll(owners.Select(node => _answers[(node.Name, accelerator)]));
        if (!hosts.Any(host => host is not null))
            return null;
        var model = CpuModels.BestOf([.. hosts.OfType<HostProcessor>()]);
        Warnings.AddRange(
            from owner in owners.Zip(hosts)
            where owner.Second is null
            select $"Node {owner.First.Name} did not answer, and may lack the processor model {model} of role "
                + $"{role.Name}. If its processor is older, set {Key}."
        );
        return model;
    }

    private async Task<HostProcessor?> AskAsync(NodeRecord node, string accelerator, CancellationToken stop) =>
        node.Name == self ? await ReadHereAsync(accelerator, stop)
        : peers is null ? null
        : await peers.TryAskAsync(
            node,
            $"{Path}?accel={accelerator}",
            PeerJson.Default.HostProcessor,
            AnswerLimit,
            stop
        );
}
