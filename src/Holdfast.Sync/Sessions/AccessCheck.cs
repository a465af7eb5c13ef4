using System.Runtime.CompilerServices;
using Holdfast.Sync.Accounts;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Puts owners and top folders right before a link's first pass. If the endpoints were last synced under other
/// <see cref="AccessRules"/>, and something would change, it holds the link until that is confirmed (ADR 190).
/// </summary>
internal sealed class AccessCheck(SessionContext context, Route route, Pair<Connection> ends, CursorStore cursors)
{
    private const int MaxExamples = 20;

    private readonly TopFolders _top = new(context, ends);
    private bool _isDone;

    private bool IsMultiWay => context.Options.Rule == SyncRule.MultiWay;

    private bool BeginsNames => cursors is { Access: AccessRules.Names, FormerAccess: < AccessRules.Names };

    /// <summary>Falls back to numbers beside an older build, if no owner is copied.</summary>
    /// <exception cref="HoldfastException">Code <c>sync.remote-too-old</c>.</exception>
    public static void RequireSupport(SessionContext context, Pair<Connection> ends)
    {
        Connection[] both = [ends.Left, ends.Right];
        if (context.Options.Access != AccessRules.Names || Array.Find(both, IsOld) is not { } old)
            return;
        var receivers = context.Options.Rule == SyncRule.MultiWay ? both : [ends.Right];
        if (
            context.Options.Transfer?.Access is not { Uid: not null, Gid: not null }
            && receivers.Any(end => end.Description.CanSetOwner)
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.remote-too-old",
                $"Holdfast on {old.Description.HostName} cannot copy owners by name.",
                "Upgrade it, or add --numeric-ids if both machines use the same IDs."
            );
        context.Accounts.UsesNumbers = true;

        static bool IsOld(Connection end) => end.Description.Revision < 2;
    }

    /// <summary>Returns whether the link is held. A preview changes nothing.</summary>
    public async Task<bool> HoldsAsync(int generation, CancellationToken cancellationToken)
    {
        if (_isDone)
            return false;
        var open = _top.FindOpen(includesMultiWay: cursors.FormerAccess is null or AccessRules.Unchecked);
        var change = Digest.Of($"access {ends.Left.Info.Replica} {ends.Right.Info.Replica}");
        if (
            !context.Options.AcceptsAccessChange
            && !context.Holds.IsConfirmed(change)
            && await FindHoldAsync(open, change, cancellationToken) is { } hold
        )
        {
            context.Holds.Hold(route, hold, [change], [], generation);
            return true;
        }

        context.Holds.TryRelease(route, generation);
        if (context.Mode != SessionMode.Preview && cursors.Access != AccessRules.Unchecked)
            await ApplyAsync(open, cancellationToken);
        else if (open is { } side && (cursors.AreStrangers || cursors.Access != AccessRules.Unchecked))
            _top.Warn(side);
        _isDone = true;
        return false;
    }

    private async Task ApplyAsync(Side? open, CancellationToken cancellationToken)
    {
        if (open is { } side)
            await _top.RestrictAsync(side, cancellationToken);
        await ends.Right.Endpoint.RepairAsync(cancellationToken);
        if (!IsMultiWay)
            return; // Its passes compare every path under the new rules.
        await ends.Left.Endpoint.RepairAsync(cancellationToken);
        await foreach (var changes in FindOwnerChangesAsync(cancellationToken))
        {
            foreach (var target in changes.GroupBy(one => one.Target, one => one.Entry))
                await ends[target.Key].Endpoint.SetAccessAsync(target, cancellationToken);
        }
    }

    private async Task<SyncHold?> FindHoldAsync(Side? open, ulong change, CancellationToken cancellationToken)
    {
        var narrows =
            open is not null && cursors is { FormerAccess: AccessRules.Unchecked, Access: not AccessRules.Unchecked };
        var (count, examples) = (0L, new List<SyncPath>());
        await foreach (var changes in FindOwnerChangesAsync(cancellationToken))
        {
            var paths = changes.Where(one => one.IsVisible).Select(one => one.Entry.Path).Distinct().ToList();
            count += paths.Count;
            examples.AddRange(paths.Take(MaxExamples - examples.Count));
        }

        var target = narrows ? open!.Value : Side.Right;
        return count == 0 && !narrows
            ? null
            : new()
            {
                Id = HoldRegistry.IdOf([change]),
                Reason = HoldReason.AccessChange,
                Source = ends[target.Other()].Name,
                Destination = ends[target].Name,
                Deletions = 0,
                Overwrites = 0,
                OwnerChanges = count,
                RestrictsRoot = narrows,
                Files = ends[target].State.Files,
                Examples = examples,
                Since = context.Options.Time.GetUtcNow(),
            };
    }

    /// <summary>Finds the entries that were synced by number, and whose accounts differ by name.</summary>
    private async IAsyncEnumerable<List<OwnerChange>> FindOwnerChangesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (!BeginsNames)
            yield break;
        var all = new Pair<long>(ends.Left.State.Sequence, ends.Right.State.Sequence);
        await foreach (var batch in JournalMerge.ReadAsync(ends, default, all, cancellationToken))
        {
            yield return
            [
                .. from candidate in batch
                where context.Accounts.HasSeenDifference
                where candidate.Entries is { Left.Exists: true, Right.Exists: true }
                from change in Compare(new(candidate.Entries.Left!, candidate.Entries.Right!))
                select change,
            ];
        }
    }

    private IEnumerable<OwnerChange> Compare(Pair<SyncEntry> entries)
    {
        if (context.Options.Transfer is { } transfer)
            entries = transfer.View(context.Options.Rule, entries, parent: null).Entries;
        var (left, right) = entries;
        if (!left.Exists || left.Kind != right.Kind || (IsMultiWay && left.AccessVersion != right.AccessVersion))
            yield break;

        // The side that set the permissions knows whom it meant. If both did, nobody may gain access.
        var (byLeft, byRight) = (!IsMultiWay || SetAccess(Side.Left), IsMultiWay && SetAccess(Side.Right));
        var wanted =
            byLeft && byRight ? AccessIntersection.Of(left.Metadata, right.Metadata, left.Kind)
            : byLeft ? left.Metadata
            : byRight ? right.Metadata
            : null;
        if (wanted is null || HaveSameAccounts(left.Metadata, right.Metadata))
            yield break;
        foreach (var side in Sides.Both.Where(side => !wanted.EqualsExceptTime(entries[side].Metadata)))
        {
            var own = entries[side];
            var entry = own with { Metadata = wanted with { ModifiedNanoseconds = own.Metadata.ModifiedNanoseconds } };
            var changesAcl = !HaveSameAccounts(
                wanted with
                {
                    Uid = 0,
                    Gid = 0,
                },
                own.Metadata with
                {
                    Uid = 0,
                    Gid = 0,
                }
            );
            yield return new(side, entry, ends[side].Description.CanSetOwner || changesAcl);
        }

        bool SetAccess(Side side) => left.AccessVersion.CounterOf(ends[side].Info.Replica) > 0;
    }

    private static bool HaveSameAccounts(EntryMetadata a, EntryMetadata b) =>
        AccountIds.Of(a).SequenceEqual(AccountIds.Of(b));

    /// <param name="IsVisible">False if the endpoint cannot set owners, so that only its index changes.</param>
    private readonly record struct OwnerChange(Side Target, SyncEntry Entry, bool IsVisible);
}
