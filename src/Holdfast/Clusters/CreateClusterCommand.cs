using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Leases;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster create</c>: this node becomes the first of a new cluster.</summary>
internal static class CreateClusterCommand
{
    public static Verb Create()
    {
        var name = new Argument<string?>("NAME") { Description = "The cluster's name.", Arity = ArgumentArity.ZeroOrOne };
        var nameOption = Arguments.Text("--name", "The cluster's name, as an alternative to the NAME argument.", "NAME");
        var address = Arguments.Text("--address", "The address at which the other nodes reach this one.", "ADDRESS");
        var node = Arguments.Text("--node", "This node's name. The default is the host name.", "NAME");
        var profile = new Option<string>("--profile") { Description = "Timing profile. standard fails over within 5 s and tolerates a 3 s pause of a node; lan takes 1 s and tolerates 0.5 s; fast is for quiet machines, wan for distant ones.", DefaultValueFactory = _ => TimingProfile.Standard.Name };
        profile.AcceptOnlyFromAmong([.. TimingProfile.All.Select(p => p.Name)]);
        var single = new Option<bool>("--single-node") { Description = "Create a single-node cluster with an embedded store instead of etcd." };

        var store = Arguments.Text("--store", "Use a shared PostgreSQL database as the cluster store: postgres://USER:PASSWORD@HOST/DATABASE?sslmode=verify-full, or '-' to read the URL from standard input. With ?failover=fenced, the cluster recovers automatically after a database failover. The default is etcd on the nodes.", "ADDRESS");

        var management = Arguments.Text("--management-address", "Virtual IP address and prefix length for the web console and REST API, such as 10.0.0.10/24.", "ADDRESS");
        var none = new Option<bool>("--no-management") { Description = "Do not create the management service. You can add its role later with 'holdfast apply'." };

        return new Verb("create", "Create a cluster with this machine as its first node.",
            "holdfast cluster create office --address 10.0.0.11 --management-address 10.0.0.10/24",
            "holdfast cluster create --name office --address 10.0.0.11 --profile wan --node a",
            "holdfast cluster create office --address 10.0.0.11 --store - < database-address")
        {
            name, nameOption, address, node, profile, single, store, management, none,
        }.Does(async (run, cancellationToken) =>
        {
            var request = new CreateClusterRequest(
                NameOf(run.Get(name), run.Get(nameOption)),
                run.Get(node) ?? Arguments.HostName(),
                run.Get(address) ?? (run.Get(single) ? "127.0.0.1" : throw Arguments.AddressMissing()),
                run.Get(profile),
                run.Get(single),
                // Standard input keeps the password out of the process list.
                run.Get(store) == "-" ? (await run.Surroundings.In.ReadLineAsync(cancellationToken))?.Trim() ?? "" : run.Get(store),
                !run.Get(none),
                run.Get(management));
            await ProgressView.FollowAsync(run.Report, $"Creating cluster {request.Name}…", run.Agent.FollowAsync(AgentApi.CreateCluster, request, cancellationToken), cancellationToken);
            run.Report.Line();
            if (request.Management) run.Report.Line($"The console is at {(request.SingleNode ? $"http://{DoorAddress.Local}" : DoorAddress.Of(request.ManagementAddress?.Split('/')[0] ?? request.Address))}; 'holdfast console password' creates a one-time password.");
            if (request.SingleNode) return;
            run.Report.Line("Add the other nodes: run 'holdfast cluster token' here, then 'holdfast node join' on each.");
        });
    }

    private static string NameOf(string? first, string? option) => (first, option) switch
    {
        (null, null) => throw new UsageException("name-missing", "The cluster needs a name.", "For example: holdfast cluster create office --address 10.0.0.11."),
        ({ } a, { } b) when a != b => throw new UsageException("name-twice", $"Two cluster names were given: '{a}' and '{b}'.", "Give one name."),
        _ => first ?? option!,
    };
}
