using System.Text.Json.Serialization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Blocks.Overlays;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Linux.Iscsi;
using Holdfast.Linux.Processes;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The disk that a failback copies a recovery to.</summary>
/// <param name="Name">The appliance's role that has the data.</param>
/// <param name="Item">What messages call the data.</param>
/// <param name="Location">An iSCSI URL or a path.</param>
/// <param name="StateDirectory">That of the role's recovery.</param>
internal sealed record FailbackTarget(string Name, string Item, string Location, string StateDirectory)
{
    public string? ChapUser { get; init; }

    public string? SecretFile { get; init; }

    /// <summary>Gets the identity of the disk that was confirmed, if it has one.</summary>
    public string? Wwid { get; init; }

    /// <summary>Gets whether the failback itself serves it, so that the plan could not record its identity.</summary>
    [JsonIgnore]
    public bool IsOwnTarget { get; init; }
}

/// <summary>The appliance's access to the disk that a failback copies to.</summary>
internal sealed class RepairedDisk(FailbackTarget target, TimeProvider time)
{
    private readonly IscsiLun? _lun = IscsiLun.Parse(target.Location);

    public RepairedDisk(VolumeFailback volume, TimeProvider time)
        : this(
            new FailbackTarget(
                volume.StandIn.Name,
                volume.StandIn.Volume.Id,
                volume.Export?.Url ?? volume.Target,
                volume.StandIn.StateDirectory
            )
            {
                ChapUser = volume.Export is null ? volume.Declared.ChapUser : StandIn.ChapUser,
                SecretFile = volume.Export is null ? volume.SecretFile : volume.StandIn.SecretFile,
                Wwid = volume.Wwid,
                IsOwnTarget = volume.Export is not null,
            },
            time
        ) { }

    private IscsiInitiator Initiator => new($"failback {target.Name}", RunAsync, time);

    /// <summary>Gets the device of a session that exists already.</summary>
    public string? Session => _lun is null ? null : Initiator.Find(_lun);

    /// <summary>Inspects it, and leaves no session that was not there.</summary>
    public async Task<DiskFacts> PeekAsync(CancellationToken cancellationToken)
    {
        var wasAttached = _lun is null || Initiator.Devices.Any();
        try
        {
            return await InspectAsync(cancellationToken);
        }
        finally
        {
            if (!wasAttached)
                await DetachAsync(CancellationToken.None);
        }
    }

    /// <summary>Logs in if necessary, and requires the disk that the plan showed.</summary>
    public async Task<DiskFacts> AttachAsync(CancellationToken cancellationToken)
    {
        var disk = await InspectAsync(cancellationToken);
        return target.IsOwnTarget || disk.Wwid == target.Wwid
            ? disk
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.target-refused",
                $"{target.Location} is no longer the disk in the plan: its WWID is '{disk.Wwid}', not '{target.Wwid}'.",
                "Check which disk has this name now."
            );
    }

    public async Task DetachOrWarnAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        if (await DetachAsync(cancellationToken) is { } reason)
            warn($"The appliance is still logged in to {target.Location}: {reason.Trim()}");
    }

    /// <summary>Returns why a session remains; null if none does.</summary>
    private async Task<string?> DetachAsync(CancellationToken cancellationToken) =>
        _lun is null ? null : await Initiator.LogOutAsync(cancellationToken);

    private static async Task<string?> RunAsync(
        string[] command,
        string[] environment,
        CancellationToken cancellationToken
    )
    {
        var variables = environment
            .Select(one => one.Split('=', 2))
            .ToDictionary(one => one[0], string? (one) => one[1]);
        try
        {
            var result = await ProcessRunner.RunAsync(
                new(command[0], command[1..]) { Environment = variables },
                new() { TimeLimit = IscsiInitiator.CommandLimit },
                cancellationToken
            );
            return result.ExitCode == 0 ? null : result.Errors;
        }
        catch (TimeoutException)
        {
            return "iscsiadm timed out";
        }
    }

    private async Task<DiskFacts> InspectAsync(CancellationToken cancellationToken)
    {
        var device = _lun is null ? target.Location : Initiator.Find(_lun) ?? await LogInAsync(cancellationToken);
        return await DiskInspector.InspectAsync(device, cancellationToken);
    }

    private Task<string> LogInAsync(CancellationToken cancellationToken)
    {
        // A new login would end the session through which the volume may be served.
        if (Initiator.Devices.FirstOrDefault() is { } other && OverlayFiles.HasMoved(target.StateDirectory, disk: 0))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.target-refused",
                $"{target.Item} has already moved to another LUN, which is {other} here.",
                "Name that LUN in --to."
            );
        }

        var chap = target is { ChapUser: { } user, SecretFile: { } file }
            ? new ChapCredentials(user, StandInFiles.ReadSecret(file))
            : null;
        return Initiator.LogInAsync(_lun!, chap, cancellationToken);
    }
}
