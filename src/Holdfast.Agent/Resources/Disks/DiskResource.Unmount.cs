using Holdfast.Configuration;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Disks;

/// <content>Frees the disk from <see cref="OutsideUsers"/>, so that it can be unmounted.</content>
internal sealed partial class DiskResource
{
    // Most unmounts are over by then, and pay for no search.
    private static readonly TimeSpan SearchDelay = TimeSpan.FromMilliseconds(250);

    private OutsideUsers? _users;

    private bool EndsUsers => Booleans.Parse(context.Resource.Text(DiskResourceType.ForceUnmountKey)) != false;

    /// <summary>The leash unmounts by itself, but the node gets no new lease until the device is free.</summary>
    public async Task ClearAfterExpiryAsync()
    {
        try
        {
            while (_users is { } users && EndsUsers)
            {
                await Task.Delay(SearchDelay, context.Time);
                if (!await IsStillMountedAsync())
                    return;
                await EndUsersAsync(users);
            }
        }
        catch (Exception error) when (error is LeashRefusedException or IOException or OperationCanceledException)
        {
            // The leash is gone, and its successor sweeps.
        }
    }

    /// <summary>Remembers the mount, because another namespace can keep the device after it has left ours.</summary>
    private MountedFileSystem? FindMount()
    {
        var mount = MountTable.At(Target);
        if (mount is not null)
            _users ??= new(mount, context.Role, context.Time);
        return mount;
    }

    private async Task UnmountAsync(CancellationToken cancellationToken)
    {
        var unmount = context.Leash.UnmountAsync(context.Unit, cancellationToken);
        while (
            _users is { } users
            && EndsUsers
            && await Task.WhenAny(unmount, Task.Delay(SearchDelay, context.Time, CancellationToken.None)) != unmount
        )
            await EndUsersAsync(users);
        try
        {
            await unmount.AsEffectOf("stop-failed", $"{Target} could not be unmounted");
            _users = null;
        }
        catch (HoldfastException error) when (_users is not null)
        {
            var cause =
                _users.Find() is [_, ..] left ? MountUser.Describe(left)
                : _users.FindSubmounts() is [var below, ..] ? $"the mount {below.Target}"
                : null;
            if (cause is null)
                throw;
            var role = context.Role.Name;
            throw ResourceFailure.Of(
                "stop-failed",
                $"{Target} is in use by {cause}. Free it, or run the role here again: holdfast role start {role}; "
                    + $"holdfast role move {role} --to {context.Node}",
                inner: error
            );
        }
    }

    private async Task EndUsersAsync(OutsideUsers users)
    {
        await users.DetachSubmountsAsync(IsStillMountedAsync, Report);
        await users.EndAsync(IsStillMountedAsync, Report);

        void Report(string message) => context.Tell("resource.user-ended", message);
    }

    private async Task<bool> IsStillMountedAsync() =>
        (await context.Leash.GetStateAsync(CancellationToken.None)).Units.Any(unit =>
            unit.Kind == UnitKind.Mount && unit.Unit == context.Unit && unit.Epoch == context.Warrant.Epoch
        );
}
