using System.Security.Cryptography;
using System.Text;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Scsi;

/// <summary>One disk of a target.</summary>
internal sealed class LogicalUnit
{
    public LogicalUnit(ScsiTarget target, int lun, IBlockDevice device, ScsiTargetOptions options)
    {
        (Target, Device, HasWriteCache) = (target, device, !options.WriteThrough);
        BlockCount = (ulong)device.Length / (uint)BlockBytes;
        Identifier = SHA256.HashData(Encoding.UTF8.GetBytes($"{options.Id}/{lun}"))[..8];
        Identifier[0] = (byte)(0x30 | (Identifier[0] & 0x0F));

        var file = ReservationFile.Of(options.StatePath, lun);
        Access = new(file.Load());
        Reservations = new(Access, file, options.Problems);
    }

    public ScsiTarget Target { get; }

    public IBlockDevice Device { get; }

    public int BlockBytes => Device.SectorSize;

    public ulong BlockCount { get; }

    public uint MaxTransferBlocks => (uint)(BlockRange.MaxTransferBytes / BlockBytes);

    public bool HasWriteCache { get; }

    /// <summary>Gets the locally assigned NAA identifier, which is also the serial number.</summary>
    public byte[] Identifier { get; }

    public UnitAccess Access { get; }

    public ReservationCommands Reservations { get; }

    public async ValueTask<ScsiResult> ExecuteAsync(ScsiRequest request)
    {
        var cdb = request.Cdb;
        if (CommandTable.Find(cdb[0], cdb[1] & 0x1F) is not { } command)
            return CommandTable.HasServiceActions(cdb[0]) ? Sense.InvalidFieldInCdb : Sense.InvalidOperationCode;
        if (!command.SupportsFlagsOf(cdb))
            return Sense.InvalidFieldInCdb;
        if (Access.Admit(command, request, out var write) is { } refusal)
            return refusal;

        try
        {
            if (write is not null)
                await write.Turn;
            return command.IsWrite && Target.Sessions.IsReadOnly(request.Nexus)
                ? Sense.SpaceAllocationFailed
                : await command.Run(this, request);
        }
        catch (BlockDeviceException error) when (command.IsWrite && error.Errno is Errno.NoSpace or Errno.QuotaExceeded)
        {
            Target.Sessions.MakeReadOnly(request.Nexus);
            return Sense.SpaceAllocationFailed;
        }
        catch (BlockDeviceException)
        {
            return command.IsWrite ? Sense.WriteError : Sense.UnrecoveredReadError;
        }
        finally
        {
            if (write is not null)
                Access.End(write);
        }
    }

    /// <summary>Ends a write: makes it durable unless it may stay in the write cache.</summary>
    public ValueTask CommitAsync(bool forceUnitAccess) =>
        forceUnitAccess || !HasWriteCache ? Device.FlushAsync(default) : default;
}
