using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Gives a new guest the best processor model that its possible owners have, and keeps it (ADR 183).</summary>
internal sealed class CpuModelChoice(NodeName self, PeerClient? peers, ClusterView view, int format)
{
    public const string Key = "cpu-model";

    /// <summary>The record format from which a model can have flags.</summary>
    public const int FlagsFormat = 5;

    private const string Path = "v1/peer/processor";

    private static readonly TimeSpan QemuLimit = TimeSpan.FromSeconds(8);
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

    /// <summary>Returns qemu's reason why this node cannot run a guest's model, or null.</summary>
    public static async Task<string?> FindObstacleAsync(ResourceSpec guest, CancellationToken cancellationToken)
    {
        var definition = GuestSettings.DefinitionOf(guest, "check");
        string[] options = ["-machine", definition.MachineType, "-cpu", $"{definition.CpuModel},enforce=on", "-S"];
        const string Quit = """{"execute": "qmp_capabilities"}{"execute": "quit"}""";
        return await RunQemuAsync(AcceleratorOf(guest), options, Quit, cancellationToken) is { ExitCode: not 0 } failed
            ? ResourceFailure.LastLine(failed.Errors.Split('\n')[0].Split(": ", 2)[^1])
            : null;
    }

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

    private static string AcceleratorOf(ResourceSpec guest) => guest.Text("accel") ?? "kvm";

    private static async Task<HostProcessor?> ReadHereAsync(string accelerator, CancellationToken cancellationToken) =>
        await RunQemuAsync(accelerator, ["-machine", "none"], HostProcessor.Query, cancellationToken) is { } result
            ? HostProcessor.Parse(result.Output)
            : null;

    private static Task<ProcessResult?> RunQemuAsync(
        string accelerator,
        string[] options,
        string commands,
        CancellationToken cancellationToken
    ) =>
        Tool.RunAsync(
            GuestUnit.Program,
            ["-accel", accelerator, "-nodefaults", "-no-user-config", "-display", "none", "-qmp", "stdio", .. options],
            QemuLimit,
            TimeProvider.System,
            cancellationToken,
            commands
        );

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
