using System.Collections.Concurrent;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>
/// Claims a device in the cluster store before it is used (ADR 102). An owner checks the other claims in a view that
/// has its own claim and its placement, so of two owners at least the later one sees the other.
/// </summary>
internal sealed class DeviceClaims(IClusterStore store, ClusterFeed feed, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, (Epoch Epoch, long Revision)> _granted = new();

    /// <summary>Returns once the claim holds. It waits for the store only if the claim is new or has changed.</summary>
    /// <exception cref="HoldfastException">Code <c>resource.disk-in-use</c>.</exception>
    public async Task ClaimAsync(DeviceClaim claim, Epoch epoch, CancellationToken cancellationToken)
    {
        while (true)
        {
            var view = feed.Current!.View;
            if (view.Placements.GetValueOrDefault(claim.Role).Value is not { IsFree: false } own || own.Epoch != epoch)
            {
                await Task.Delay(RetryDelay, time, cancellationToken); // The role runner is about to end this start.
                continue;
            }

            var stored = view.DeviceClaims.GetValueOrDefault(claim.Unit());
            var isStored = stored.Value == claim;
            if (isStored && _granted.GetValueOrDefault(claim.Unit()) == (epoch, stored.Revision))
                return;
            if (DeviceClaimRules.FindConflict(claim, view.ActiveClaims(), view.DeclarationOf) is { } conflict)
            {
                // A claim left here would stop the other role's next start.
                if (isStored)
                    await TryWriteAsync(view, claim, remove: true, cancellationToken);
                throw ResourceFailure.Of(
                    "disk-in-use",
                    $"{conflict}.",
                    "Give each role its own device, or stop the other role."
                );
            }

            if (FindUnreadable(view, claim) is { } unreadable)
            {
                throw ResourceFailure.Of(
                    "disk-in-use",
                    $"The record {unreadable} cannot be read, so {claim.Device} may be in use.",
                    "Its owner writes it again. If this lasts, see 'holdfast doctor'."
                );
            }

            if (isStored)
            {
                _granted[claim.Unit()] = (epoch, stored.Revision);
                return;
            }

            if (!await TryWriteAsync(view, claim, remove: false, cancellationToken))
                await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }

    /// <summary>Stores or removes a claim, unless it, its role or its placement has changed since a view.</summary>
    public async Task<bool> TryWriteAsync(
        ClusterView view,
        DeviceClaim claim,
        bool remove,
        CancellationToken cancellationToken
    )
    {
        var key = RegistryKeys.DeviceClaims + claim.Unit();
        var revision = view.Unreadable.GetValueOrDefault(key)?.Revision
            ?? view.DeviceClaims.GetValueOrDefault(claim.Unit()).Revision;
        var transaction = new StoreTransaction(
            [
                new(key, revision),
                new(RegistryKeys.Role(claim.Role.Role), view.Roles.GetValueOrDefault(claim.Role.Role).Revision),
                new(RegistryKeys.Placement(claim.Role), view.Placements.GetValueOrDefault(claim.Role).Revision),
            ],
            [remove ? new(key, null) : new(key, RegistryJson.Encode(claim, RegistryJson.Default.DeviceClaim))]
        );
        try
        {
            var outcome = await store.CommitAsync(transaction, cancellationToken);
            await feed.SeeAsync(outcome, view, cancellationToken);
            return outcome is CommitOutcome.Committed;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }

    private static string? FindUnreadable(ClusterView view, DeviceClaim claim) =>
        view.Unreadable.Keys.FirstOrDefault(key =>
            key.StartsWith(RegistryKeys.DeviceClaims, StringComparison.Ordinal)
            && key.Split('/')[1] is var role
            && role != claim.Role.Value
            && view.MayUseDevices(role)
        );
}
