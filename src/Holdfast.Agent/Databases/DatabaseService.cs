using Holdfast.Agent.Declarations;
using Holdfast.Agent.Events;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Databases;

/// <summary>Creates and changes replicated databases. Any node can do so; the members follow the store.</summary>
internal sealed class DatabaseService(ClusterOperations cluster, Declaring declaring, EventJournal journal)
{
    public Task<DatabaseChange> CreateAsync(
        DatabaseCreateRequest request,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var (roles, view) = (DatabaseDeclarations.Create(request), cluster.Situation().View);
        if (roles.FirstOrDefault(role => view.Roles.ContainsKey(role.Name)) is { Name: var taken })
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.exists",
                $"Role {taken} already exists. Nothing was changed.",
                "Choose another name, or change a database with 'holdfast database set'."
            );
        }

        return ApplyAsync(roles, view, dryRun, cancellationToken);
    }

    public Task<DatabaseChange> UpdateAsync(
        RoleName name,
        DatabaseUpdateRequest request,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var view = cluster.Situation().View;
        return ApplyAsync(
            [DatabaseDeclarations.Update(MemberRequests.Find(view, name), request)],
            view,
            dryRun,
            cancellationToken
        );
    }

    public async Task<string> RestartAsync(RoleName name, CancellationToken cancellationToken)
    {
        var role = MemberRequests.Find(cluster.Situation().View, name);
        if (role.Desired == DesiredState.Offline)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.not-online",
                $"Database {name} is stopped.",
                $"Start it with 'holdfast role start {name}'.",
                details: new(SuggestedAction.Start($"role:{name}"))
            );
        }

        await cluster.UpdateResourceAsync(
            name,
            role.Replication!.Resource,
            resource => resource with { RestartRequests = resource.RestartRequests + 1 },
            cancellationToken
        );
        return Announce("database.restart-asked", name, $"The members of database {name} will restart one at a time.");
    }

    public async Task<string> ReinitAsync(RoleName name, NodeName node, CancellationToken cancellationToken)
    {
        var message = "";
        await cluster.UpdateReplicationAsync(
            name,
            (view, seen) =>
            {
                (var record, message) = MemberRequests.Reinit(view, seen, name, node);
                return record;
            },
            cancellationToken
        );
        return Announce("database.reinit-asked", name, message);
    }

    public async Task<string> PromoteAsync(RoleName name, NodeName node, CancellationToken cancellationToken)
    {
        var message = "";
        await cluster.UpdateReplicationAsync(
            name,
            (view, seen) =>
            {
                (var record, var loss) = MemberRequests.Force(view, seen, name, node);
                message = $"Member {node} of database {name} will be promoted by force. This loses {loss.Description}.";
                return record;
            },
            cancellationToken
        );
        return Announce("database.promotion-forced", name, message);
    }

    public async Task<MajorUpgrade> UpgradeAsync(
        RoleName name,
        DatabaseUpgradeRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Bin is null || !PostgresValidator.IsPlainPath(request.Bin))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                "bin: must be an absolute path, without '.', '..' or '//'."
            );

        request = request with { Bin = Path.TrimEndingDirectorySeparator(request.Bin) };
        var role = PostgresSettings.WithBin(MemberRequests.Find(cluster.Situation().View, name), request.Bin);
        var majors = await declaring.FindPostgresVersionsAsync(role, cancellationToken);
        ReplicationRecord? begun = null;
        await cluster.UpdateReplicationAsync(
            name,
            (view, seen) => begun = UpgradeRequests.Begin(view, seen, name, request, majors),
            cancellationToken
        );
        if (!request.DryRun)
            Announce(
                "database.upgrade-asked",
                name,
                $"Database {name} will be upgraded to PostgreSQL {begun!.Upgrade!.To}."
            );
        return begun!.Upgrade!;
    }

    public async Task<string> RollBackAsync(RoleName name, CancellationToken cancellationToken)
    {
        var version = cluster.Situation().View.RollbackVersion(name);
        await cluster.UpdateReplicationAsync(
            name,
            (view, _) => UpgradeRequests.RollBack(view, name),
            cancellationToken,
            view => PostgresSettings.WithBin(view.Roles[name].Value, view.ReplicationOf(name)!.Replaced!.Bin)
        );
        return Announce(
            "database.rolled-back",
            name,
            $"Database {name} returns to PostgreSQL {version}, without the commits since its upgrade. Start it with: holdfast role start {name}"
        );
    }

    private string Announce(string kind, RoleName name, string message)
    {
        journal.Add(kind, message, name.Value);
        return message;
    }

    private async Task<DatabaseChange> ApplyAsync(
        IReadOnlyList<RoleSpec> roles,
        ClusterView view,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        // Validated first, so that errors name no lines of a file that the user never saw.
        List<NodeName> nodes =
        [
            .. view.Nodes.Values.Where(node => node.Value.Intent != NodeIntent.Evicted).Select(node => node.Value.Name),
        ];
        if (roles.SelectMany(role => SpecValidator.Validate(role, nodes)).ToList() is { Count: > 0 } problems)
            throw DeclarationErrors.Of(problems);

        var yaml = DeclarationWriter.Write(roles);
        return new(yaml, await declaring.ApplyAsync(yaml, dryRun, cancellationToken, view));
    }
}
