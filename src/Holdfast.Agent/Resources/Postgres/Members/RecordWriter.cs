using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

internal static class RecordWriter
{
    /// <summary>
    /// Replaces the replication record, on condition that it and the role's placement are as in the view, and waits for
    /// the feed to show the outcome.
    /// </summary>
    /// <returns>Whether it is known to be committed. After false it may still be, now or later.</returns>
    /// <exception cref="StoreUnavailableException">The outcome cannot be read.</exception>
    public static async Task<bool> TryWriteAsync(
        this MemberServices services,
        MemberView view,
        Epoch epoch,
        ReplicationRecord next,
        CancellationToken cancellationToken
    ) => view.Owns(epoch) && await services.TryWriteAsync(view, next, cancellationToken);

    /// <summary>Like the owner's write, for a change that any member may make.</summary>
    public static async Task<bool> TryWriteAsync(
        this MemberServices services,
        MemberView view,
        ReplicationRecord next,
        CancellationToken cancellationToken,
        RoleSpec? declaration = null
    )
    {
        var transaction = ReplicationWrites.Replace(view.Cluster, view.Role, next, declaration);
        var outcome = await services.Registry.Store.CommitAsync(transaction, cancellationToken);
        await services.Feed.SeeAsync(outcome, view.Cluster, cancellationToken);
        return outcome is CommitOutcome.Committed;
    }
}
