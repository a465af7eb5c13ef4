using System.Buffers.Binary;
using Holdfast.Leash.Native;

namespace Holdfast.Leash.Addresses;

// The first IPv4 address of a subnet on an interface is its primary. It is the source of outgoing connections, and by
// default the kernel deletes all secondaries with it. A role's address becomes the primary when it is refreshed between
// an ifdown and an ifup.
internal sealed partial class Netlink
{
    private const ushort SetLink = 19;
    private const ushort LinkFamilySettings = 26; // IFLA_AF_SPEC
    private const ushort InetSettings = 1; // IFLA_INET_CONF
    private const ushort PromoteSecondariesSetting = 20; // IPV4_DEVCONF_PROMOTE_SECONDARIES
    private const byte SecondaryFlag = 1; // IFA_F_SECONDARY

    private readonly Ipv4Entry[] _leasedPrimaries = new Ipv4Entry[Core.LeashCore.Capacity];

    /// <summary>Finds a leased primary address with one of the host's own addresses among its secondaries.</summary>
    public Ipv4Entry? FindMisplacedPrimary()
    {
        var search = new MisplacedPrimarySearch(_leasedPrimaries);
        return VisitAddresses(Libc.AF_INET, ref search) ? search.Found : null;
    }

    /// <summary>Makes an address the last secondary of its subnet. Its sockets are not affected.</summary>
    public bool Demote(InterfaceAddress address) =>
        PromoteSecondaries(address) && Change(DeleteAddress, 0, address) == 0 && Refresh(address) == 0;

    /// <summary>Sets <c>promote_secondaries</c> on the interface; netlink works where /proc/sys is read-only.</summary>
    private bool PromoteSecondaries(InterfaceAddress address)
    {
        if (address.IsIPv6)
            return false;

        var link = _buffer.AsSpan(16, 16); // struct ifinfomsg
        link.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(link[4..], address.Index);
        Span<byte> setting = stackalloc byte[8];
        Span<byte> settings = stackalloc byte[12];
        Span<byte> family = stackalloc byte[16];
        Attribute(setting, PromoteSecondariesSetting, [1, 0, 0, 0]);
        Attribute(settings, InetSettings, setting);
        Attribute(family, Libc.AF_INET, settings);
        return Execute(32 + Attribute(_buffer.AsSpan(32), LinkFamilySettings, family), SetLink, 0) == 0;
    }

    /// <summary>An IPv4 address as the kernel lists it.</summary>
    public readonly record struct Ipv4Entry(int Index, uint Ip, int PrefixLength)
    {
        public bool Is(InterfaceAddress address) =>
            !address.IsIPv6 && address.Index == Index && BinaryPrimitives.ReadUInt32BigEndian(address.Bytes) == Ip;

        public bool SharesSubnetWith(Ipv4Entry other) =>
            Index == other.Index
            && PrefixLength == other.PrefixLength
            && (ulong)(Ip ^ other.Ip) >> (32 - PrefixLength) == 0;
    }

    /// <summary>Relies on the kernel listing an interface's primaries before its secondaries.</summary>
    private struct MisplacedPrimarySearch(Ipv4Entry[] leasedPrimaries) : IAddressVisitor
    {
        private int _count;

        public Ipv4Entry? Found { get; private set; }

        public void Visit(ReadOnlySpan<byte> body)
        {
            var (ip, isLeased) = (0u, false);
            for (var rest = body[8..]; rest.Length >= 8 && U16(rest) >= 4; )
            {
                if (U16(rest[2..]) == AttributeLocal)
                    ip = BinaryPrimitives.ReadUInt32BigEndian(rest[4..]);
                else if (U16(rest[2..]) == AttributeCacheInfo)
                    isLeased = U32(rest[8..]) <= LifetimeSeconds;
                rest = rest[Math.Min(Align(U16(rest)), rest.Length)..];
            }

            var entry = new Ipv4Entry((int)U32(body[4..]), ip, body[1]);
            var isSecondary = (body[2] & SecondaryFlag) != 0;
            if (isLeased && !isSecondary && _count < leasedPrimaries.Length)
                leasedPrimaries[_count++] = entry;
            if (isLeased || !isSecondary)
                return;

            foreach (var primary in leasedPrimaries.AsSpan(0, _count))
            {
                if (primary.SharesSubnetWith(entry))
                    Found = primary;
            }
        }
    }
}
