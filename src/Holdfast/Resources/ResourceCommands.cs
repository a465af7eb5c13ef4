using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Resources;

/// <summary><c>holdfast resource …</c></summary>
internal static class ResourceCommands
{
    public static VerbGroup Create() => new("resource", "Add, start, stop and restart a role's resources.",
        "holdfast resource add web nginx --type process --command '/usr/sbin/nginx -g \"daemon off;\"' --depends-on address")
    {
        AddResourceCommand.Create(),
        TypesCommand.Create(),
        Act("online", () => RoleApi.OnlineResource, "Bring a resource online. It runs only while its role is online."),
        Act("offline", () => RoleApi.OfflineResource, "Take a resource offline and keep it offline.", interruption: "stop"),
        Act("restart", () => RoleApi.RestartResource, "Restart a resource and the resources that depend on it.", interruption: "restart"),
        AcceptDataCommand.Create(),
    };

    private static Verb Act(string act, Func<Contract<Done>> contract, string description, string? interruption = null)
    {
        var role = Arguments.Role();
        var resource = new Argument<string>("RESOURCE") { Description = "The resource." };
        var verb = new Verb(act, description, $"holdfast resource {act} web nginx") { role, resource };
        if (interruption is not null) verb.Destructive((run, stop) => RolePreviews.ChangeResourceAsync(run.Agent, interruption, run.Get(role), run.Get(resource), stop));
        return verb.Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(contract().At(run.Get(role), run.Get(resource)), cancellationToken)));
    }
}
