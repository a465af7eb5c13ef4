using Holdfast.Agent.Events;
using Holdfast.Store;
using Holdfast.Store.Postgres;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Goes on by itself after the shared database has failed over, where its address says <c>failover=fenced</c>: that whatever promotes it makes sure that the one before is off.
/// That nothing acknowledged was lost is not believed but known: every commit had waited for a standby, and what this node has seen is there (leases rule 18), which it would not be in a
/// restored backup. The store then begins anew in the same way as when a person says so.
/// </summary>
/// <param name="seen">The last revision that this node saw before; null when it has seen none since it started, and can vouch for nothing.</param>
internal sealed class PromotedDatabase(PostgresClusterStore store, PostgresOptions options, Func<long?> seen, Func<CancellationToken, Task<string>> recover, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>How often it is looked whether the database waits for a standby again; it does not, as long as the one that was promoted is alone.</summary>
    private const int LooksBetween = 10;

    /// <summary>Why what a promoted database has of the store may be less than was acknowledged; null when it is not.</summary>
    /// <param name="found">What the database has.</param>
    /// <param name="last">The last revision that this node saw before.</param>
    internal static string? Doubt((bool WaitedForStandby, long Revision) found, long? last) =>
        !found.WaitedForStandby ? "replication was not synchronous, so commits may have been lost"
        : last is null ? "this node has restarted and does not know the previous revision"
        : found.Revision < last ? $"it is at revision {found.Revision} but had reached {last}, so it may be a restored backup" : null;

    /// <summary>Looks after the database; returns when the store was begun anew, so that this agent has to end.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? told = null;
        for (var look = 0; ; look++)
        {
            await Task.Delay(LookPeriod, time, cancellationToken);
            try
            {
                if (!store.IsMoved)
                {
                    told = null;
                    if (look % LooksBetween == 0) await PostgresDatabase.RequireStandbyFromNowAsync(options, cancellationToken);
                }
                else if (await DoubtAsync(cancellationToken) is { } doubt)
                {
                    Tell("store.promoted-unsure", $"The database {options.Address} was promoted or replaced, and automatic recovery is unsafe: {doubt}. To use it, run 'holdfast cluster recover'.");
                }
                else
                {
                    Tell("store.promoted", $"The database {options.Address} has failed over. Replication was synchronous and its URL sets failover=fenced, so the cluster recovers automatically.");
                    await recover(cancellationToken);
                    return;
                }
            }
            catch (HoldfastException failed)
            {
                // Another node was faster, or it is not there yet: the next look shows.
                if (failed.Code is not ("store.conflict" or "recover.not-needed" or "recover.cut-off" or "store.postgres-unreachable")) Tell(failed.Code, $"Recovery after the database failover has not succeeded yet: {failed.Message}");
            }
        }

        async Task<string?> DoubtAsync(CancellationToken stop) => Doubt(await PostgresDatabase.LookAtRefusedAsync(options, stop), seen());

        void Tell(string kind, string message)
        {
            if (told != message) journal.Add(kind, told = message);
        }
    }
}
