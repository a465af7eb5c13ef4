using System.CommandLine;
using System.Net;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.Client;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast console …</c></summary>
internal static class ConsoleCommands
{
    public static VerbGroup Create() => new("console", "Show the web console's address, and manage passwords and second factors.", "holdfast console address", "holdfast console password admin")
    {
        Address(),
        Password(),
        SecondFactorCommands.Create(),
    };

    private static Verb Address() => new Verb("address", "Show the console's URLs: the management service's virtual address, if any, and every node that is up.", "holdfast console address")
        .Does(async (run, cancellationToken) =>
        {
            run.Report.Result(await PlacesAsync(run.Agent, cancellationToken), CliJson.Printed.StringArray, places =>
            {
                foreach (var place in places) run.Report.Line(place);
            });
        });

    private static async Task<string[]> PlacesAsync(NodeApiClient agent, CancellationToken cancellationToken) => PlacesOf(
        await agent.CallAsync(ClusterApi.Get, cancellationToken), await agent.CallAsync(RoleApi.Get.At(ManagementRole.Name.Value), cancellationToken),
        IPEndPoint.TryParse((await agent.CallAsync(AgentApi.Get, cancellationToken)).Listen ?? "", out var listen) ? listen : null);

    private static string[] PlacesOf(ClusterStatus status, RoleDetail management, IPEndPoint? listen)
    {
        // A cluster of one machine shows its console to that machine only.
        if (status.Nodes is [{ Address: var only }] && IPAddress.TryParse(only, out var address) && IPAddress.IsLoopback(address)) return [listen is null ? $"http://{DoorAddress.Local}" : UrlOf(listen, only)];
        var resources = DeclarationReader.Read(management.Declaration, management.Summary.Name, null).Roles.SelectMany(role => role.Resources);
        return
        [
            .. resources.Where(resource => resource.Type == "ip-address").Select(resource => resource.Properties.GetValueOrDefault("address")?.Text).OfType<string>().Select(text => DoorAddress.Of(text.Split('/')[0])),
            .. status.Nodes.Where(node => node.Kind == NodeKind.Member && node.State == "up").Select(node => listen is not null && node.Name == status.AnsweredBy ? UrlOf(listen, node.Address) : DoorAddress.Of(node.Address)),
        ];
    }

    private static string UrlOf(IPEndPoint listen, string nodeAddress) =>
        IPAddress.IsLoopback(listen.Address) ? $"http://{listen}"
        : listen.Address.Equals(IPAddress.Any) || listen.Address.Equals(IPAddress.IPv6Any) ? $"https://{DoorAddress.At(nodeAddress, listen.Port)}"
        : $"https://{listen}";

    private static Verb Password()
    {
        var name = new Argument<string>("NAME") { Description = "The user name.", DefaultValueFactory = _ => "admin" };
        var level = Level();
        return new Verb("password", "Create a one-time password, which the user replaces at sign-in. Creates the user if needed. A second factor stays in place.", "holdfast console password", "holdfast console password anna --level operator") { name, level }
            .Destructive((run, stop) => CredentialPreviews.ResetPasswordAsync(run.Agent, run.Get(name), run.Get(level), stop))
            .Does((run, stop) => IssuePasswordAsync(run, run.Get(name), run.Get(level), stop));
    }

    public static Option<string?> Level()
    {
        var level = new Option<string?>("--level") { Description = "Access level: viewer, operator or admin. The default is admin for the first user and viewer for later ones.", HelpName = "LEVEL" };
        level.AcceptOnlyFromAmong("viewer", "operator", "admin");
        return level;
    }

    public static async Task IssuePasswordAsync(
        Invocation run, string name, string? level, CancellationToken cancellationToken)
    {
        name = UserName.Normalize(name);
        AccessLevel? wanted = level is { } text ? Enum.Parse<AccessLevel>(text, ignoreCase: true) : null;
        var password = await new ConsoleAccount(run.Agent, run.Surroundings.Time).OneTimePasswordAsync(name, wanted, cancellationToken);
        if (run.Json) run.Report.JsonText(System.Text.Json.JsonSerializer.Serialize(new PersonDone($"Created a one-time password for {name}.", password), ContractJson.Of<PersonDone>()));
        else run.Report.Line($"Sign in as {name} with the one-time password {password} at {(await PlacesAsync(run.Agent, cancellationToken))[0]}, then choose a new password.");
    }
}
