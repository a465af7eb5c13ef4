using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Roles;
using Holdfast.Agent.Status;
using Holdfast.Agent.Vaults;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Databases;

/// <summary>Serves the operations on replicated databases, and this node's health endpoints.</summary>
internal sealed class DatabaseFeature(
    NodeContext node,
    OperationsFeature operations,
    RoleFeature roles,
    StatusFeature status,
    VaultFeature vaults
) : IAgentFeature
{
    public void AddLoops(NodeLoops loops)
    {
        var changes = new PasswordChangeKeeper(node.Name, node.Feed, node.Local.RetryingRegistry.Store);
        loops.Add("database password changes", changes.RunAsync);
        loops.Add(
            "database health endpoints",
            new HealthPorts(
                node.Name,
                node.Feed,
                roles.Databases.StateOf,
                roles.Databases.SetHealthPortProblem,
                node.Journal,
                node.Time
            ).RunAsync
        );
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        var service = new DatabaseService(operations.Cluster, operations.Declaring, node.Journal);
        routes.Map(ReplicatedDatabaseApi.List, _ => List());
        routes.Map(ReplicatedDatabaseApi.Get, http => Describe(http.Role()));
        routes.Map(ReplicatedDatabaseApi.GetCredentials, http => CredentialsAsync(http));
        routes.Map(ReplicatedDatabaseApi.Create, (http, request) =>
            service.CreateAsync(request, IsDryRun(http), http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.Update, (http, request) =>
            service.UpdateAsync(http.Role(), request, IsDryRun(http), http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.Restart, http => service.RestartAsync(http.Role(), http.RequestAborted));
        var rotation = new CredentialRotation(
            () => operations.Cluster.Situation().View,
            roles.DatabaseSecrets,
            node.Journal,
            node.Time
        );
        routes.Map(ReplicatedDatabaseApi.Rotate, (http, request) =>
            rotation.RotateAsync(http.Role(), request.Step, http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.Upgrade, (http, request) =>
            service.UpgradeAsync(http.Role(), request, http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.RollBack, http => service.RollBackAsync(http.Role(), http.RequestAborted));
        var rewinds = new RewindService(operations.Cluster, node.Journal, node.Time);
        routes.Map(ReplicatedDatabaseApi.Rewind, (http, request) => rewinds.BeginAsync(http.Role(), request));
        routes.Map(ReplicatedDatabaseApi.PreviewRewind, (http, request) =>
            rewinds.PreviewAsync(http.Role(), request, (primary, look) => vaults.LookAtNodeAsync(http, primary, look))
        );
        routes.Map(ReplicatedDatabaseApi.Reinit, http =>
            service.ReinitAsync(http.Role(), http.Node(), http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.Promote, http =>
            service.PromoteAsync(http.Role(), http.Node(), http.RequestAborted)
        );
        routes.Map(ReplicatedDatabaseApi.PreviewPromotion, http => Preview(http));
    }

    private static bool IsDryRun(HttpContext http) => Booleans.Parse(http.Query("dryRun")) is true;

    private ReplicatedDatabaseList List()
    {
        var (view, seen) = operations.Cluster.Situation();
        return new([.. view.Replicated().Select(role => status.Report.Database(view, seen, role))]);
    }

    private ReplicatedDatabase Describe(RoleName name)
    {
        var (view, seen) = operations.Cluster.Situation();
        return status.Report.Database(view, seen, MemberRequests.Find(view, name));
    }

    private PromotionPreview Preview(HttpContext http)
    {
        var (view, seen) = operations.Cluster.CurrentSituation();
        return MemberRequests.Preview(view, seen, http.Role(), http.Node());
    }

    private async Task<DatabaseCredentials> CredentialsAsync(HttpContext http)
    {
        var database = Describe(http.Role());
        var secrets = await roles.DatabaseSecrets.GetOrCreateAsync(http.Role(), http.RequestAborted);
        http.Response.Headers.CacheControl = "no-store";
        return new(
            DatabaseSecrets.AdminUser,
            secrets.AdminPassword,
            $"{database.ConnectionString} user={DatabaseSecrets.AdminUser}",
            secrets.TrustedCertificates()
        )
        {
            IsRotating = secrets.NextCaCertificate is not null,
        };
    }
}
