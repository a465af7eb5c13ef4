using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Reservations;

/// <summary>
/// One path to a disk that can be reserved, by the kernel's own calls (linux/pr.h), which serve SCSI and NVMe alike. Those that read
/// came with Linux 6.19; before, a SCSI disk is asked by its own command, and an NVMe disk cannot be used.
/// </summary>
internal sealed unsafe class ReservableDisk : IDisposable
{
    /// <summary>What a disk returns that is reserved for somebody else: SCSI's status (SAM-5, 5.3.1), or NVMe's, which older kernels pass on as it is.</summary>
    private const int ScsiConflict = 0x18, NvmeConflict = 0x83;

    /// <summary>Whoever is registered may write, everybody may read (ADR 45).</summary>
    public const uint WriteExclusiveRegistrantsOnly = 3;

    private const int CheckCondition = 2;
    private const uint IgnoreExistingKey = 1;
    private const int MostKeys = 256;
    private const int Attempts = 5;

    private readonly int _fd;

    private ReservableDisk(int fd, string path) => (_fd, Path) = (fd, path);

    public string Path { get; }

    /// <summary>Opens one path to a disk (see <see cref="DiskTopology"/>); null when it cannot be opened.</summary>
    public static ReservableDisk? Open(string path)
    {
        // For reading: udev looks at every device anew that was open for writing.
        var fd = Libc.Open(path, Libc.O_RDONLY | Libc.O_NONBLOCK);
        return fd >= 0 ? new(fd, path) : null;
    }

    /// <summary>Who is registered, and who holds it; null when the disk has no reservations or cannot be asked.</summary>
    public DiskReservation? Read()
    {
        var present = ReadByKernel() ?? ReadByCommand();
        return present is { Keys.Count: 0 } && LacksPersistence() ? null : present;
    }

    /// <summary>
    /// Linux registers with APTPL, which a target refuses unless REPORT CAPABILITIES has PTPL_C. tgt is such a target:
    /// it would forget the reservation when it restarts.
    /// </summary>
    private bool LacksPersistence()
    {
        var capabilities = stackalloc byte[8];
        return Ask(2, capabilities, 8) && (capabilities[2] & 1) == 0;
    }

    private DiskReservation? ReadByKernel()
    {
        var keys = stackalloc ulong[MostKeys];
        var asked = new KeyList { Count = MostKeys, Keys = keys };
        var holder = new HeldReservation();
        if (Call(KeyList.Request, &asked) != 0 || Call(HeldReservation.Request, &holder) != 0) return null;
        return new([.. new ReadOnlySpan<ulong>(keys, (int)Math.Min(asked.Count, MostKeys)).ToArray().Select(key => new ReservationKey(key))], holder.Type == 0 ? null : new(holder.Key));
    }

    private DiskReservation? ReadByCommand()
    {
        var answer = stackalloc byte[8 + (MostKeys * 8)];
        if (!Ask(0, answer, 8 + (MostKeys * 8))) return null;
        var keys = new ReservationKey[Math.Min(MostKeys, BinaryPrimitives.ReadInt32BigEndian(new(answer + 4, 4)) / 8)];
        for (var i = 0; i < keys.Length; i++) keys[i] = new(BinaryPrimitives.ReadUInt64BigEndian(new(answer + 8 + (i * 8), 8)));
        if (!Ask(1, answer, 24)) return null;
        var isHeld = BinaryPrimitives.ReadInt32BigEndian(new(answer + 4, 4)) >= 16;
        return new(keys, isHeld ? new(BinaryPrimitives.ReadUInt64BigEndian(new(answer + 8, 8))) : null);
    }

    /// <summary>Registers this path, whatever it was registered as before. Returns 0, the disk's own code, or -1 with the error in <see cref="Libc.Errno"/>.</summary>
    public int Register(ReservationKey key)
    {
        var change = new Registration { NewKey = key.Value, Flags = IgnoreExistingKey };
        return Call(Registration.Request, &change);
    }

    /// <summary>Ends this machine's registration, and with it the reservation that it holds. Refused when it is registered as something else by now.</summary>
    public int Unregister(ReservationKey key)
    {
        var change = new Registration { OldKey = key.Value };
        return Call(Registration.Request, &change);
    }

    public int Reserve(ReservationKey key)
    {
        var reservation = new Reservation { Key = key.Value, Type = WriteExclusiveRegistrantsOnly };
        return Call(Reservation.Request, &reservation);
    }

    /// <summary>Ends another's registration, takes over its reservation, and has the disk drop what it had not yet written for it.</summary>
    public int PreemptAndAbort(ReservationKey other, ReservationKey key)
    {
        // Named as if they were the other way round: what the kernel sends first is the key of who asks.
        var change = new Preemption { OldKey = key.Value, NewKey = other.Value, Type = WriteExclusiveRegistrantsOnly };
        return Call(Preemption.Request, &change);
    }

    public static bool IsConflict(int result) => result > 0 && (result & 0xff) is ScsiConflict or NvmeConflict; // Older kernels add what the transport said.

    public void Dispose() => Libc.close(_fd);

    /// <summary>A disk says once, to each who asks next, that something happened to it; that is no answer.</summary>
    private int Call(nuint request, void* argument)
    {
        var result = CheckCondition;
        for (var left = Attempts; left > 0 && (result & 0xff) == CheckCondition; left--) result = Libc.ioctl(_fd, request, argument);
        return result;
    }

    /// <summary>PERSISTENT RESERVE IN (SPC-4, 6.15). What it returns is in the disk's byte order.</summary>
    private bool Ask(byte action, byte* answer, ushort length)
    {
        var command = stackalloc byte[10];
        new Span<byte>(command, 10).Clear();
        (command[0], command[1], command[7], command[8]) = (0x5e, action, (byte)(length >> 8), (byte)length);
        for (var left = Attempts; left > 0; left--)
        {
            new Span<byte>(answer, length).Clear();
            var ask = new ScsiCommand { Interface = 'S', Direction = -3, CommandLength = 10, DataLength = length, Data = answer, Command = command, TimeoutMilliseconds = 5000 };
            if (Libc.ioctl(_fd, ScsiCommand.Request, &ask) != 0) return false;
            if ((ask.Status | ask.HostStatus) == 0) return true;
            if (ask.Status != CheckCondition) return false;
        }

        return false;
    }

    /// <summary>struct pr_registration.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Registration
    {
        public const uint Request = 0x401870C8; // _IOW('p', 200, struct pr_registration)

        public ulong OldKey;
        public ulong NewKey;
        public uint Flags;
        public uint Padding;
    }

    /// <summary>struct pr_reservation.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Reservation
    {
        public const uint Request = 0x401070C9; // _IOW('p', 201, struct pr_reservation)

        public ulong Key;
        public uint Type;
        public uint Flags;
    }

    /// <summary>struct pr_preempt.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Preemption
    {
        public const uint Request = 0x401870CC; // _IOW('p', 204, struct pr_preempt): preempt and abort

        public ulong OldKey;
        public ulong NewKey;
        public uint Type;
        public uint Flags;
    }

    /// <summary>struct pr_read_keys.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct KeyList
    {
        public const uint Request = 0xC01070CE; // _IOWR('p', 206, struct pr_read_keys)

        public uint Generation;
        public uint Count;
        public ulong* Keys;
    }

    /// <summary>struct pr_read_reservation.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct HeldReservation
    {
        public const uint Request = 0x801070CF; // _IOR('p', 207, struct pr_read_reservation)

        public ulong Key;
        public uint Generation;
        public uint Type;
    }

    /// <summary>struct sg_io_hdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct ScsiCommand
    {
        public const uint Request = 0x2285; // SG_IO

        public int Interface;
        public int Direction;
        public byte CommandLength;
        public byte MostSense;
        public ushort Vectors;
        public uint DataLength;
        public byte* Data;
        public byte* Command;
        public byte* Sense;
        public uint TimeoutMilliseconds;
        public uint Flags;
        public int PackId;
        public void* User;
        public byte Status;
        public byte MaskedStatus;
        public byte MessageStatus;
        public byte SenseWritten;
        public ushort HostStatus;
        public ushort DriverStatus;
        public int Residual;
        public uint Duration;
        public uint Info;
    }
}
