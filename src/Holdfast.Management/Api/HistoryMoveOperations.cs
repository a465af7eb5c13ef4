using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.History;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;

namespace Holdfast.Management.Api;

/// <summary>Reports where the history is, and records where it should go. <see cref="HistoryKeeper"/> moves it.</summary>
internal sealed class HistoryMoveOperations(
    AgentLink agent,
    ClusterFollower follower,
    HistoryConnection connection,
    HistoryKeeper keeper
)
{
    public IEnumerable<Operation> All() =>
        [
            HistoryApi.GetStatus.HandledBy(
                async (http, _) =>
                    keeper.Report(follower.Status ?? await agent.CallAsync(ClusterApi.Get, http.RequestAborted))
            ),
            HistoryApi.Move.HandledBy(
                async (http, by, request) => new Done(await MoveAsync(request, by, http.RequestAborted))
            ),
        ];

    /// <summary>Validates a request and returns its database role; null for SQLite.</summary>
    internal static string? TargetOf(HistoryMoveRequest request, bool isExternal)
    {
        if (isExternal)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "history.external",
                "The history is in an external database, set by database-file in the management role. Nothing was changed.",
                "Remove database-file first. The history in that database is not copied."
            );
        if (request.Local == (request.Target is not null))
            throw Invalid("Specify either database or nodes, or else local.");
        if (request is { Port: not null, Nodes: null or [] })
            throw Invalid("port: applies only to a database role that is created with nodes.");
        return request.Target is { } name ? new RoleName(name).Value : null;
    }

    private async Task<string> MoveAsync(HistoryMoveRequest request, Person by, CancellationToken cancellationToken)
    {
        if (TargetOf(request, connection.IsExternal) is not { } role)
        {
            await connection.ChangeAsync(
                location => location.SwitchedTo(null),
                by.Did("move the history to SQLite"),
                cancellationToken
            );
            keeper.Retry();
            return "The history is moving to SQLite, which is not redundant.";
        }

        var created = await EnsureRoleAsync(role, request, by, cancellationToken);
        await connection.ChangeAsync(
            location => location with { Target = role },
            by.Did($"move the history to database role {role}"),
            cancellationToken
        );
        keeper.Retry();
        var note =
            created ? $"Database role {role} was created. "
            : request.Nodes is { Count: > 0 } ? $"Database role {role} exists; its members are unchanged. "
            : "";
        return $"{note}The history is moving to database role {role}.";
    }

    private async Task<bool> EnsureRoleAsync(
        string role,
        HistoryMoveRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // The keeper repeats this. Here it reports at once what waiting would not fix.
            await agent.CallAsync(HistoryStorageApi.CreateAccount.At(role), cancellationToken);
            return false;
        }
        catch (HoldfastException error) when (error.Code == "history.database-not-ready")
        {
            return false;
        }
        catch (HoldfastException error)
            when (error.Code == "history.no-database" && request.Nodes is { Count: > 0 } nodes)
        {
            // With two members, blocking would stop the history whenever one of them is down.
            var settings = nodes.Count == 2 ? new DatabaseSettings(OnStandbyLoss: StandbyLossPolicy.Continue) : null;
            var create = new DatabaseCreateRequest(role, nodes, Port: request.Port, Settings: settings);
            await agent.CallAsync(ReplicatedDatabaseApi.Create, create, cancellationToken, by.Caller);
            return true;
        }
    }

    private static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "history.move-invalid", message, "For example: holdfast history move --nodes a,b,c");
}
