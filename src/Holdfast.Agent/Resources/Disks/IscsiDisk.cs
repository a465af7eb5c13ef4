using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Iscsi;
using Holdfast.Store;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>The login of a <c>disk</c> whose device is an iSCSI LUN. Only the role's owner has a session.</summary>
internal sealed partial class IscsiDisk(ResourceContext context, IscsiLun lun, DiskTools tools) : IDiskAttachment
{
    public const string UserKey = "chap-user";
    public const string SecretKey = "chap-secret-file";
    public const string ReplacesKey = "replaces";
    public const int SinceFormat = 2;

    private readonly IscsiInitiator _initiator = new(
        $"{context.Node} {context.Unit}",
        tools.RunInitiatorAsync,
        context.Time
    );

    public static IEnumerable<(string Key, string Message)> Validate(ResourceSpec resource)
    {
        // The message does not repeat the value: other programs accept a secret in such a URL.
        var source = DiskSource.Of(resource);
        var isLun = source is DiskSource.Iscsi or DiskSource.InvalidUrl;
        if (source is DiskSource.InvalidUrl)
            yield return ("device", $"must have the form {IscsiLun.Form}, with a LUN from 0 to 255 and no secret.");

        if (!isLun && resource.Text(ReplacesKey) is not null)
            yield return (ReplacesKey, $"applies only to a device of the form {IscsiLun.Form}.");

        var (user, file) = (resource.Text(UserKey), resource.Text(SecretKey));
        if (user is null && file is null)
            yield break;
        var given = user is null ? SecretKey : UserKey;
        if (!isLun)
            yield return (given, $"applies only to a device of the form {IscsiLun.Form}.");
        else if (user is null || file is null)
            yield return (given, $"requires {(user is null ? UserKey : SecretKey)}.");
        else if (!ChapCredentials.IsValid(user))
            yield return (UserKey, $"must have {ChapCredentials.Requirement}.");
        else if (!file.StartsWith('/') && !SealedPassword.IsReference(file))
            yield return (SecretKey, "must be an absolute path, or sealed:ID.");
    }

    /// <summary>Refuses a return to a replaced disk, as when an old configuration file is applied.</summary>
    public static IEnumerable<SpecProblem> ValidateChange(RoleSpec? before, RoleSpec after) =>
        from present in before?.Resources ?? []
        let standIn = DiskSource.Of(present) as DiskSource.Iscsi
        where standIn is not null && present.Text(ReplacesKey) is not null
        from disk in after.Resources
        where RoleDisks.DeviceOf(disk) == present.Text(ReplacesKey)
        select new SpecProblem(
            ResourceProperties.PathOf(after, disk, "device"),
            $"names a disk with outdated data, which {standIn.Lun} has replaced. Run 'holdfast recover failback' "
                + "on the appliance. To give up the newer data instead, stop the role, and first apply its current "
                + $"declaration without '{ReplacesKey}'."
        );

    /// <summary>Checks what needs no login. The file system is first seen when the role starts.</summary>
    public static async Task<List<(string Key, string Message)>> CheckOnNodeAsync(
        ResourceSpec resource,
        IscsiLun lun,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        List<(string Key, string Message)> problems = [];
        if (CommandCheck.FindProgram("iscsiadm") is null)
            problems.Add(("device", $"node {context.Node} has no iscsiadm; install the package open-iscsi."));
        if (resource.Text(SecretKey) is ['/', ..] file && !File.Exists(file))
            problems.Add((SecretKey, $"there is no file {file} on node {context.Node}."));

        // A role must stay changeable while its storage is down.
        if (
            context.Present?.Resources.Any(present => DiskSource.Of(present) == new DiskSource.Iscsi(lun)) != true
            && await IscsiInitiator.WhyUnreachableAsync(lun, TimeProvider.System, cancellationToken) is { } cause
        )
            problems.Add(("device", $"node {context.Node} cannot reach {lun.Portal} ({cause}); check the firewall."));
        return problems;
    }

    public async Task<string?> AttachAsync(CancellationToken cancellationToken)
    {
        // Each session has another device for the same LUN, so the check of the new device would miss these mounts.
        var sameLun = InitiatorSession
            .All()
            .Where(one => one.Target == lun.Target)
            .SelectMany(one => one.Devices(lun.Lun));
        if (MountOf(sameLun.Concat(_initiator.Devices)) is { } target)
        {
            throw ResourceFailure.Of(
                "disk-mounted-elsewhere",
                $"{lun} is already mounted on {target} of this node.",
                $"Stop the role that uses it, or unmount it: umount {target}"
            );
        }

        try
        {
            return await _initiator.LogInAsync(lun, await ReadCredentialsAsync(cancellationToken), cancellationToken);
        }
        catch (HoldfastException error) when (error.Code.StartsWith("iscsi.", StringComparison.Ordinal))
        {
            throw ResourceFailure.Of("disk-login-failed", error.Message, error.Hint, error);
        }
        finally
        {
            await tools.CloseAsync();
        }
    }

    public Task<string?> FindAsync(CancellationToken cancellationToken) => Task.FromResult(_initiator.Find(lun));

    // A session without a mount writes nothing, and the next start here replaces it.
    public async Task DetachAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (MountOf(_initiator.Devices) is { } target)
                LogSessionLeft(context.Logger, context.Unit, $"it is still mounted on {target}");
            else if (await _initiator.LogOutAsync(cancellationToken) is { } reason)
                LogSessionLeft(context.Logger, context.Unit, reason);
        }
        catch (LeashRefusedException error)
        {
            LogSessionLeft(context.Logger, context.Unit, error.Message);
        }
        finally
        {
            await tools.CloseAsync();
        }
    }

    [LoggerMessage(3136, LogLevel.Warning, "The iSCSI session of {Unit} was not closed: {Reason}")]
    private static partial void LogSessionLeft(ILogger logger, string unit, string reason);

    private static string? MountOf(IEnumerable<string> devices) =>
        devices.Select(DiskResourceType.FindMount).FirstOrDefault(mount => mount is not null)?.Target;

    private async Task<ChapCredentials?> ReadCredentialsAsync(CancellationToken cancellationToken)
    {
        if (context.Resource.Text(UserKey) is not { } user)
            return null;
        var file = context.Resource.RequiredText(SecretKey);
        try
        {
            if (!SealedPassword.IsReference(file))
                return new(user, (await File.ReadAllTextAsync(file, cancellationToken)).TrimEnd('\r', '\n'));
            var found = context.Logins is { } find ? await find([file], cancellationToken) : null;
            return new(user, found?.GetValueOrDefault(file)?.Password ?? throw Unreadable("the cluster has none"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreUnavailableException)
        {
            throw Unreadable(error.Message);
        }

        HoldfastException Unreadable(string cause) =>
            ResourceFailure.Of(
                "disk-login-failed",
                $"The CHAP secret {file} cannot be read on node {context.Node}: {cause.TrimEnd('.')}.",
                $"Check {SecretKey}."
            );
    }
}
