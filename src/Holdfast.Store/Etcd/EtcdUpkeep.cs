using System.Collections.Immutable;
using Holdfast.Cluster;

namespace Holdfast.Store.Etcd;

/// <summary>What the database of a member of etcd needs now.</summary>
public enum EtcdNeed
{
    /// <summary>Nothing, or another member has to be looked after first.</summary>
    Nothing,

    /// <summary>To give its free pages back.</summary>
    Defragment,

    /// <summary>To forget old revisions and give back what they took: the store is full.</summary>
    MakeSpace,

    /// <summary>To be written again: there is space.</summary>
    Disarm,
}

/// <summary>
/// Looks after the database of one member of etcd. Its file never gets smaller by itself, and it is the file that counts for the quota: when that is reached the store
/// takes no write any more, of leases neither, until there is space and somebody has turned off the alarm.
/// </summary>
/// <param name="options">How etcd is reached; the first endpoint is the member to look after.</param>
public sealed class EtcdUpkeep(EtcdOptions options)
{
    /// <summary>How large the file may get. What the cluster keeps is a few MiB, so this is for accidents; a full disk would be worse than a full database, because etcd ends with it.</summary>
    public const long QuotaBytes = 2L << 30;

    /// <summary>What is in use is copied while the member answers nothing. More than this would take a good part of the shortest lease; then only a full store is worth it.</summary>
    private const long QuickBytes = 32L << 20;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private long _spaceMadeAt;

    /// <summary>Gets the quota that the members were started with. A file below an eighth of it is left as it is.</summary>
    public long Quota { get; init; } = QuotaBytes;

    /// <summary>Judges what a member needs: one at a time, the leader last, and none while another is missing.</summary>
    /// <param name="own">What it says of itself.</param>
    /// <param name="others">What the others say; null for one that does not answer.</param>
    /// <param name="quota">The quota of each.</param>
    public static EtcdNeed Judge(EtcdStatus own, IReadOnlyCollection<EtcdStatus?> others, long quota)
    {
        if (own.IsFull) return !HasRoom(own) ? EtcdNeed.MakeSpace : others.All(other => other is null || HasRoom(other)) ? EtcdNeed.Disarm : EtcdNeed.Nothing;
        if (!IsSlack(own, quota) || own.LeaderId == 0 || others.Any(other => other?.LeaderId != own.LeaderId)) return EtcdNeed.Nothing;
        return others.Append(own).Where(member => IsSlack(member!, quota)).OrderBy(member => member!.MemberId == own.LeaderId).ThenBy(member => member!.MemberId).First()!.MemberId == own.MemberId ? EtcdNeed.Defragment : EtcdNeed.Nothing;

        bool HasRoom(EtcdStatus member) => member.DatabaseBytes < quota / 10 * 9;
    }

    /// <summary>Looks once, and does what is needed.</summary>
    /// <returns>What was done, one or two sentences; null when nothing was.</returns>
    /// <exception cref="HoldfastException">The member cannot be asked, or refused.</exception>
    public async Task<string?> LookAsync(CancellationToken cancellationToken)
    {
        var here = options.Endpoints[0];
        using var etcd = new EtcdCluster(options with { Endpoints = [here] }) { Timeout = Limit };
        var own = await etcd.StatusAsync(here, cancellationToken);
        if (!own.IsFull && !IsSlack(own, Quota)) return null; // As nearly always: nobody else has to be asked.
        switch (Judge(own, await OthersAsync(etcd, own, cancellationToken), Quota))
        {
            case EtcdNeed.Defragment:
                // Of a member that only follows, the others need no answer to commit.
                if (own.LeaderId == own.MemberId && (await etcd.MembersAsync(cancellationToken)).FirstOrDefault(member => member.Id != own.MemberId && !member.IsLearner) is { } next) await etcd.MoveLeaderAsync(here, next.Id, cancellationToken);
                await etcd.DefragmentAsync(here, Limit, cancellationToken);
                return $"Defragmented the local etcd database: it was {own.DatabaseBytes >> 20} MiB, with {own.DatabaseBytesInUse >> 20} MiB in use.";
            case EtcdNeed.MakeSpace when _spaceMadeAt != own.Revision: // Else there is no more to be had: what is there now is too much.
                await CompactAsync(etcd, own.Revision, cancellationToken);
                await etcd.DefragmentAsync(here, Limit, cancellationToken);
                _spaceMadeAt = own.Revision;
                return $"The cluster store is full and rejects writes: the local etcd database is {own.DatabaseBytes >> 20} MiB. Old revisions were compacted to free space.";
            case EtcdNeed.Disarm:
                foreach (var alarm in (await etcd.AlarmsAsync(cancellationToken)).Where(alarm => alarm.Kind == EtcdAlarmKind.NoSpace)) await etcd.DisarmAsync(alarm, cancellationToken);
                return "The cluster store has free space and accepts writes again.";
            default:
                return null;
        }
    }

    private static bool IsSlack(EtcdStatus member, long quota) => member.DatabaseBytes >= quota / 8 && member.DatabaseBytesInUse <= Math.Min(QuickBytes, member.DatabaseBytes / 2);

    private static async Task CompactAsync(EtcdCluster etcd, long revision, CancellationToken cancellationToken)
    {
        try
        {
            await etcd.CompactAsync(revision, cancellationToken);
        }
        catch (HoldfastException done) when (done.Kind == ErrorKind.Invalid)
        {
            // Another member's agent was faster: it is done for all.
        }
    }

    private async Task<IReadOnlyCollection<EtcdStatus?>> OthersAsync(EtcdCluster etcd, EtcdStatus own, CancellationToken cancellationToken)
    {
        var others = (await etcd.MembersAsync(cancellationToken)).Where(member => member.Id != own.MemberId).Select(member => member.ClientAddresses.FirstOrDefault()).ToList();
        if (others.OfType<Uri>().ToImmutableArray() is not { IsEmpty: false } addresses) return [.. others.Select(_ => (EtcdStatus?)null)];
        using var cluster = new EtcdCluster(options with { Endpoints = addresses });
        return await Task.WhenAll(others.Select(async address =>
        {
            try
            {
                return address is null ? null : await cluster.StatusAsync(address, cancellationToken);
            }
            catch (HoldfastException)
            {
                return null;
            }
        }));
    }
}
