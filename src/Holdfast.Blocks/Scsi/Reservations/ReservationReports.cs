using System.Text;

namespace Holdfast.Blocks.Scsi.Reservations;

/// <summary>The parameter data of PERSISTENT RESERVE IN (SPC-4, 6.15).</summary>
internal static class ReservationReports
{
    // ATP_C and PTPL_C; TMV, MODE SENSE allowed through write-exclusive types, and PTPL_A; all six types.
    private static readonly byte[] Capabilities = [0, 8, 0x05, 0xB1, 0xEA, 0x01, 0, 0];

    public static byte[] Of(ReservationState state, int serviceAction) =>
        serviceAction switch
        {
            0 => WithHeader(state, state.Registrations.SelectMany(one => KeyDescriptor(one.Key, 8))),
            1 => WithHeader(state, state.Type == ReservationType.None ? [] : Reservation(state)),
            2 => Capabilities,
            _ => WithHeader(state, state.Registrations.SelectMany(one => FullStatus(state, one))),
        };

    private static byte[] WithHeader(ReservationState state, IEnumerable<byte> descriptors)
    {
        byte[] data = [.. new byte[8], .. descriptors];
        data.Set32(0, state.Generation);
        data.Set32(4, data.Length - 8);
        return data;
    }

    private static byte[] Reservation(ReservationState state)
    {
        var descriptor = KeyDescriptor(state.KeyOf(state.Holder), 16);
        descriptor[13] = (byte)state.Type;
        return descriptor;
    }

    private static byte[] FullStatus(ReservationState state, Registration registration)
    {
        var name = Encoding.UTF8.GetBytes(registration.Port);
        var nameBytes = Math.Max(20, (name.Length + 4) & ~3); // Terminated by a zero, and padded.
        var descriptor = KeyDescriptor(registration.Key, 28 + nameBytes);
        if (state.IsHolder(registration.Port))
            (descriptor[12], descriptor[13]) = (1, (byte)state.Type);
        descriptor.Set16(18, 1); // Relative target port
        descriptor.Set32(20, 4 + nameBytes);
        descriptor[24] = 0x45; // TransportID of an iSCSI initiator port
        descriptor.Set16(26, nameBytes);
        name.CopyTo(descriptor, 28);
        return descriptor;
    }

    private static byte[] KeyDescriptor(ulong key, int length)
    {
        var descriptor = new byte[length];
        descriptor.Set64(0, key);
        return descriptor;
    }
}
