using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Resources;

/// <summary><c>holdfast resource accept-data</c></summary>
internal static class AcceptDataCommand
{
    public static Verb Create()
    {
        var (role, yes) = (Arguments.Role(), Confirmation.Option());
        var resource = new Argument<string>("RESOURCE") { Description = "The resource." };
        var node = Arguments.Text("--node", "Whose data to accept, if the nodes found different data.", "NODE");
        var keep = new Option<bool>("--keep") { Description = "Keep accepting the recorded data too." };
        var uuid = Arguments.Text("--uuid", "Announce a disk's new file system before its role starts.", "UUID");
        const string Help = "Let a resource start although its data is missing or different.";
        const string Example = "holdfast resource accept-data files disk";
        var verb = new Verb("accept-data", Help, Example) { role, resource, node, keep, uuid, yes };
        return verb.Destructive(async (run, stop) => [await PreviewAsync(run, stop)]).Does(AcceptAsync);

        string? NodeOf(Invocation run) => run.Get(node) is { } name ? NodeName.Normalize(name) : null;

        async Task<string> PreviewAsync(Invocation run, CancellationToken stop)
        {
            var call = RoleApi.PreviewAcceptData.At(run.Get(role), run.Get(resource));
            call = call.With("node", NodeOf(run)).With("keep", run.Get(keep) ? "true" : null);
            return (await run.Agent.CallAsync(call.With("uuid", run.Get(uuid)), stop)).Message;
        }

        async Task AcceptAsync(Invocation run, CancellationToken stop)
        {
            Confirmation.Ask(run, yes, $"{await PreviewAsync(run, stop)} Continue?");
            var call = RoleApi.AcceptData.At(run.Get(role), run.Get(resource));
            var request = new AcceptDataRequest(NodeOf(run), run.Get(keep), run.Get(uuid));
            run.Report.Done(await run.Agent.CallAsync(call, request, stop));
        }
    }
}
