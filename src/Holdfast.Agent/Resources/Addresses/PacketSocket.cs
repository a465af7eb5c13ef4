using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Addresses;

/// <summary>A packet socket on one interface: sends and receives frames of one protocol, without their link headers (packet(7)).</summary>
internal sealed unsafe class PacketSocket : SafeHandleMinusOneIsInvalid
{
    public const ushort Arp = 0x0806;
    public const ushort Version6 = 0x86dd;

    private const int PacketFamily = 17; // AF_PACKET
    private const int DatagramType = 2 | 0x80000 | 0x800; // SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK
    private const byte Outgoing = 4; // PACKET_OUTGOING: a copy of what this machine sent itself.
    private const short ReadyToRead = 1;

    private readonly ushort _protocol;
    private readonly int _interfaceIndex;

    private PacketSocket(int descriptor, ushort protocol, int interfaceIndex)
        : base(ownsHandle: true)
    {
        SetHandle(descriptor);
        (_protocol, _interfaceIndex) = (protocol, interfaceIndex);
    }

    public static PacketSocket Open(ushort protocol, int interfaceIndex)
    {
        // Protocol 0 first: otherwise frames of every interface would be queued before bind limits it to one.
        var opened = new PacketSocket(LibC.socket(PacketFamily, DatagramType, 0), protocol, interfaceIndex);
        if (opened.IsInvalid) throw Errno.Failure("Cannot open a packet socket");

        var address = opened.AddressOf([]);
        if (LibC.bind((int)opened.handle, &address, sizeof(LinkAddress)) == 0) return opened;

        var failure = Errno.Failure($"Cannot bind a packet socket to interface {interfaceIndex}");
        opened.Dispose();
        throw failure;
    }

    public void Send(ReadOnlySpan<byte> packet, ReadOnlySpan<byte> hardwareAddress)
    {
        var address = AddressOf(hardwareAddress);
        fixed (byte* bytes = packet)
        {
            if (LibC.sendto((int)handle, bytes, (nuint)packet.Length, 0, &address, sizeof(LinkAddress)) < 0) throw Errno.Failure($"Cannot send on interface {_interfaceIndex}");
        }
    }

    /// <summary>Waits for the next frame from somebody else; false when none came in time.</summary>
    public bool TryReceive(Span<byte> packet, TimeSpan limit, out int length, out byte[] sender)
    {
        var deadline = System.Diagnostics.Stopwatch.GetTimestamp() + (long)(limit.TotalSeconds * System.Diagnostics.Stopwatch.Frequency);
        while (true)
        {
            var left = System.Diagnostics.Stopwatch.GetElapsedTime(System.Diagnostics.Stopwatch.GetTimestamp(), deadline);
            var wait = new LibC.PollEntry { Descriptor = (int)handle, Events = ReadyToRead };
            if (left <= TimeSpan.Zero || LibC.poll(&wait, 1, (int)Math.Ceiling(left.TotalMilliseconds)) == 0)
            {
                (length, sender) = (0, []);
                return false;
            }

            LinkAddress from;
            var size = sizeof(LinkAddress);
            fixed (byte* bytes = packet)
            {
                length = (int)LibC.recvfrom((int)handle, bytes, (nuint)packet.Length, 0, &from, &size);
            }

            if (length <= 0 || from.PacketType == Outgoing) continue;

            sender = new ReadOnlySpan<byte>(from.Hardware, Math.Min((int)from.HardwareLength, 8)).ToArray();
            return true;
        }
    }

    protected override bool ReleaseHandle() => LibC.close((int)handle) == 0;

    private LinkAddress AddressOf(ReadOnlySpan<byte> hardwareAddress)
    {
        var address = new LinkAddress
        {
            Family = PacketFamily,
            Protocol = BitConverter.IsLittleEndian ? System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(_protocol) : _protocol,
            Index = _interfaceIndex,
            HardwareLength = (byte)hardwareAddress.Length,
        };
        hardwareAddress.CopyTo(new Span<byte>(address.Hardware, 8));
        return address;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct LinkAddress // struct sockaddr_ll
    {
        public ushort Family;
        public ushort Protocol;
        public int Index;
        public ushort HardwareType;
        public byte PacketType;
        public byte HardwareLength;
        public fixed byte Hardware[8];
    }
}
