using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Blocks.State;

namespace Holdfast.Blocks.Scsi;

/// <param name="Id">Determines the serial numbers, so it must stay the same across restarts.</param>
/// <param name="StatePath">The directory for persistent reservations.</param>
public sealed record ScsiTargetOptions(string Id, string StatePath, ProblemLog Problems)
{
    /// <summary>Gets whether every write is flushed before it is acknowledged.</summary>
    public bool WriteThrough { get; init; }
}

/// <summary>Block devices as SCSI disks, numbered from LUN 0. The caller keeps ownership of the devices.</summary>
public sealed class ScsiTarget
{
    public const int MaxLuns = 256;

    /// <exception cref="HoldfastException"><c>iscsi.state-*</c>.</exception>
    public ScsiTarget(IReadOnlyList<IBlockDevice> devices, ScsiTargetOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfZero(devices.Count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(devices.Count, MaxLuns);
        Sessions = new(options.Problems);
        Units = [.. devices.Select((device, lun) => new LogicalUnit(this, lun, device, options))];
    }

    /// <summary>Gets whether an initiator is logged in.</summary>
    public bool IsInUse => !Sessions.IsEmpty;

    internal IReadOnlyList<LogicalUnit> Units { get; }

    internal SessionTable Sessions { get; }

    /// <summary>Returns the initiators that hold a reservation in the state of a stopped target.</summary>
    /// <exception cref="HoldfastException"><c>iscsi.state-*</c>.</exception>
    public static IReadOnlyList<string> ListInitiatorsIn(string statePath) =>
        NamesOf(
            Enumerable.Range(0, MaxLuns).SelectMany(lun => ReservationFile.Of(statePath, lun).Load().ListHolders())
        );

    /// <summary>Returns the initiators that are logged in or hold a reservation.</summary>
    public IReadOnlyList<string> ListInitiators() =>
        NamesOf(Sessions.ListPorts().Concat(Units.SelectMany(unit => unit.Access.Reservations.ListHolders())));

    /// <summary>Finds a unit by its 8-byte LUN, in peripheral or flat addressing (SAM-5, 4.7).</summary>
    internal LogicalUnit? Find(ulong lun)
    {
        var number = (int)(lun >> 48) & ~0x4000;
        return lun << 16 == 0 && number < Units.Count ? Units[number] : null;
    }

    /// <summary>Starts a session in place of the port's previous one, and waits for that one's writes.</summary>
    internal Task AttachAsync(Nexus nexus)
    {
        Sessions.Attach(nexus);
        return Task.WhenAll(Units.Select(unit => unit.Access.AttachAsync(nexus)));
    }

    /// <summary>Ends a session, and waits for its writes.</summary>
    internal Task DetachAsync(Nexus nexus)
    {
        Sessions.Detach(nexus);
        return Task.WhenAll(Units.Select(unit => unit.Access.DetachAsync(nexus)));
    }

    internal async Task LogOutAsync(Nexus nexus)
    {
        await DetachAsync(nexus);
        Sessions.LogOut(nexus);
    }

    internal ValueTask<ScsiResult> ExecuteAsync(ScsiRequest request) =>
        request.Unit is { } unit ? unit.ExecuteAsync(request) : new(ExecuteWithoutUnit(request));

    private static List<string> NamesOf(IEnumerable<string> ports) =>
        [.. ports.Select(port => port.Split(',')[0]).Distinct().Order(StringComparer.Ordinal)];

    private ScsiResult ExecuteWithoutUnit(ScsiRequest request) =>
        request.Cdb[0] switch
        {
            0x03 => ReportCommands.RequestSense(null, request),
            0x12 => InquiryCommand.Run(null, request),
            0xA0 => ReportCommands.ReportLuns(Units[0], request),
            _ => Sense.LogicalUnitNotSupported,
        };
}
