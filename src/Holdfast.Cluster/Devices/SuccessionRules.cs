using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Devices;

/// <summary>Keeps a role off the disks that a stand-in or a failback has replaced (ADR 178). Pure.</summary>
public static class SuccessionRules
{
    private const int MostRetired = 16;

    public static DiskSuccession? SuccessionOf(this RoleSpec role, ResourceName disk) =>
        role.Successions.FirstOrDefault(one => one.Resource == disk);

    /// <summary>Returns a changed declaration with its successions.</summary>
    /// <param name="isStopped">Whether the role is stopped, as it is when a recovery changes its device.</param>
    /// <param name="claimOf">Finds what a node last found at a disk's device.</param>
    public static RoleSpec Declare(
        RoleSpec before,
        RoleSpec after,
        bool isStopped,
        Func<ResourceName, DeviceClaim?> claimOf
    )
    {
        foreach (var disk in after.Resources.Where(one => one.Type == "disk" && after.Mode == RoleMode.Single))
        {
            var old = before.Resources.FirstOrDefault(one => one.Name == disk.Name && one.Type == disk.Type);
            if (old is null || old == disk || (Text(old, "device"), Text(disk, "device")) is not ({ } from, { } to))
                continue;
            var seen = claimOf(disk.Name) is { } claim && claim.Device == from ? claim.Id : null;
            var present = after.SuccessionOf(disk.Name) ?? OfEarlierRelease(old, from, seen);
            var isStandIn = Text(disk, "replaces") is not null;
            var takesOver = isStandIn
                ? isStopped || !IsRetired(after, to)
                : isStopped
                    && present is { IsStandIn: true }
                    && present.Device == from
                    && Text(old, "replaces") is null;
            if (from != to && takesOver)
            {
                var former = (present?.Retired ?? []).Append(new(from, seen));
                if (present is not null && present.Device != from)
                    former = former.Append(new(present.Device, present.Id));
                present = new(disk.Name, to)
                {
                    IsStandIn = isStandIn,
                    Retired = [.. former.Distinct().TakeLast(MostRetired)],
                };
            }

            if (present is not null)
                after = With(after, present);
        }

        return after;
    }

    /// <summary>Whether a device was replaced under this name, for any disk of the role.</summary>
    public static bool IsRetired(RoleSpec role, string device) =>
        role.Successions.All(one => one.Device != device)
        && role.Successions.Any(one => one.Retired.Any(retired => retired.Device == device));

    /// <summary>Whether a device that a node is about to mount may have outdated data.</summary>
    public static bool IsOutdated(RoleSpec role, ResourceName disk, string device, DeviceId found)
    {
        var own = role.SuccessionOf(disk);

        // The recovery has written this device, perhaps over a disk that was retired.
        if (own is { Id: null } && own.Device == device)
            return false;
        if (IsSameDisk(own?.Id, found))
            return false;
        if (role.Successions.Any(one => one.Retired.Any(retired => IsSameDisk(retired.Id, found))))
            return true;

        // Under another name, only a WWID could prove that it is the current disk and not a copy.
        return own?.Device != device
            && role.Successions.Any(one =>
                one.Retired.Select(retired => retired.Id).Append(one.Id).Any(id => HasSameUuid(id, found))
            );
    }

    /// <summary>Returns the role after a node has mounted a device: an equal one if nothing has changed.</summary>
    /// <param name="isRestored">Whether a recovery has written the device, which makes it the current one.</param>
    public static RoleSpec AfterMount(RoleSpec role, ResourceName disk, string device, DeviceId found, bool isRestored)
    {
        if (role.SuccessionOf(disk) is not { } own)
            return role;
        var isRenamed = own.Device != device && IsSameDisk(own.Id, found);
        if (!isRestored && !isRenamed && (own.Device != device || own.Id is not null))
            return role;

        var isReplaced = own.Device != device && !isRenamed;
        role = With(
            role,
            own with
            {
                Device = device,
                Id = found,
                IsStandIn = own.IsStandIn && !isReplaced,
                Retired = isReplaced ? own.Retired.Add(new(own.Device, own.Id)) : own.Retired,
            }
        );
        return role with
        {
            Successions =
            [
                .. role.Successions.Select(one =>
                    one with
                    {
                        Retired = one.Retired.RemoveAll(retired => IsSameDisk(retired.Id, found)),
                    }
                ),
            ],
        };
    }

    // Such a stand-in has been in use, whatever the claim says.
    private static DiskSuccession? OfEarlierRelease(ResourceSpec disk, string device, DeviceId? seen) =>
        Text(disk, "replaces") is { } lost
            ? new(disk.Name, device)
            {
                IsStandIn = true,
                Id = seen ?? new(null, "", null),
                Retired = [new(lost, null)],
            }
            : null;

    private static RoleSpec With(RoleSpec role, DiskSuccession next) =>
        role with
        {
            Successions = role.SuccessionOf(next.Resource) is { } present
                ? role.Successions.Replace(present, next)
                : role.Successions.Add(next),
        };

    private static bool IsSameDisk(DeviceId? known, DeviceId found) =>
        known?.Wwid is not null && (known.Wwid, known.Part) == (found.Wwid, found.Part) && !HasOtherUuid(known, found);

    // A disk that was formatted again has none of the old data.
    private static bool HasOtherUuid(DeviceId known, DeviceId found) =>
        known.Uuid is not null && !HasSameUuid(known, found);

    private static bool HasSameUuid(DeviceId? known, DeviceId found) =>
        known?.Uuid?.Equals(found.Uuid, StringComparison.OrdinalIgnoreCase) == true;

    private static string? Text(ResourceSpec disk, string key) => disk.Properties.GetValueOrDefault(key)?.Text;
}
