using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands for replicated databases.</summary>
internal static class DatabasePreviews
{
    public static async Task<string[]> RestartAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var database = await agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), stop);
        var role = (await agent.CallAsync(RoleApi.Get.At(name), stop)).Summary;
        if (role.Desired == DesiredState.Offline)
            throw new HoldfastException(ErrorKind.Conflict, "role.not-online", $"Database {name} is stopped.");
        RolePreviews.RequireNoMaintenance(name, role.Maintenance);
        return [$"Would restart the members of database {name}, one at a time.", .. Members(database)];
    }

    public static async Task<string[]> ReinitAsync(
        NodeApiClient agent,
        string name,
        string node,
        CancellationToken stop
    )
    {
        var database = await agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), stop);
        var member = database.Members.FirstOrDefault(one => one.Node == node)
            ?? throw NearestName.NotFound("member", node, database.Members.Select(one => one.Node));
        if (database.Primary == node)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.is-primary",
                $"{node} is the primary of {name}.",
                $"Move it first: holdfast role move {name}"
            );
        if (database.Members.All(one => one.State != DatabaseMemberState.Primary))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.no-primary",
                $"Database {name} has no running primary to clone.",
                $"See 'holdfast role explain {name}'."
            );
        return
        [
            $"Would discard {member.DataDirectory} on {node}, and clone it from {database.Primary}.",
            .. Members(database),
        ];
    }

    public static async Task<string[]> RotateAsync(
        NodeApiClient agent,
        string name,
        DatabaseRotation step,
        CancellationToken stop
    )
    {
        var database = await agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), stop);
        var effect = step switch
        {
            DatabaseRotation.ReplicationPassword => $"Would replace the replication password of database {name}.",
            DatabaseRotation.BeginCertificates => $"Would add a second CA to database {name}.",
            _ => $"Would switch database {name} to its new CA, and remove the old one.",
        };
        return [effect, .. Members(database)];
    }

    public static async Task<string[]> RollBackAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var version = (await agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), stop)).RollbackVersion
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "database.no-way-back",
                $"Database {name} has no kept copy from before an upgrade.",
                "Restore a backup instead."
            );
        if ((await agent.CallAsync(RoleApi.Get.At(name), stop)).Summary.Desired != DesiredState.Offline)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.not-stopped",
                $"Database {name} is not stopped.",
                $"Stop it first: holdfast role stop {name} --wait"
            );
        return [$"Would return database {name} to PostgreSQL {version}, without the commits since its upgrade."];
    }

    private static string[] Members(ReplicatedDatabase database) =>
        DryRun.List("Its members", database.Members.Select(one => $"{one.Node} ({Phrases.Word(one.State)})"));
}
