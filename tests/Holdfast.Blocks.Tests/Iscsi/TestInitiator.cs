using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Iscsi;

internal sealed record Response(byte[] Header, byte[] Data)
{
    public Opcode Opcode => (Opcode)Header[0];

    public ScsiStatus Status => (ScsiStatus)Header[3];

    public Sense? Sense => Status == ScsiStatus.CheckCondition ? new(Data[4], Data.Get16(14)) : null;

    public int LoginStatus => Header.Get16(36);

    public TextKeys Keys => TextKeys.Parse(Data);

    public byte[] Succeeded()
    {
        Assert.Equal((ScsiStatus.Good, null), (Status, Sense));
        return Data;
    }
}

/// <summary>Sends single PDUs, for the cases that real initiators cannot be made to produce.</summary>
internal sealed class TestInitiator : IDisposable
{
    public const int ToFullFeature = 0x87;

    private readonly NetworkStream _stream;
    private uint _cmdSN;
    private uint _tags;

    public TestInitiator(IPEndPoint portal)
    {
        Socket = new(portal.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Socket.Connect(portal);
        _stream = new(Socket, ownsSocket: true) { ReadTimeout = (int)Wait.Limit.TotalMilliseconds };
    }

    public Socket Socket { get; }

    public static string[] Identity(string name) => [$"InitiatorName=iqn.{name}", $"TargetName={TestTarget.Name}"];

    public static byte[] Cdb10(byte code, int lba, int blocks, byte flags = 0)
    {
        byte[] cdb = [code, flags, .. new byte[8]];
        cdb.Set32(2, lba);
        cdb.Set16(7, blocks);
        return cdb;
    }

    public static byte[] Block(int value) => [.. Enumerable.Repeat((byte)value, 512)];

    public static byte[] LoginPdu(int flags, string[] keys, byte isid = 1)
    {
        var pdu = NewPdu(0x43, flags, Encoding.UTF8.GetBytes(string.Join('\0', keys) + '\0'));
        pdu[13] = isid;
        return pdu;
    }

    /// <summary>Builds an immediate PDU.</summary>
    public byte[] Immediate(Opcode opcode, int flags, byte[] data)
    {
        var pdu = NewPdu(0x40 | (int)opcode, flags, data);
        pdu.Set32(16, ++_tags);
        pdu.Set32(24, _cmdSN);
        return pdu;
    }

    public byte[] Command(byte[] cdb, byte[]? data = null, int? expected = null)
    {
        var pdu = Immediate(Opcode.ScsiCommand, data is null ? 0xC1 : 0xA1, data ?? []);
        pdu[0] = (byte)Opcode.ScsiCommand;
        pdu.Set32(20, expected ?? data?.Length ?? 8192);
        cdb.CopyTo(pdu, 32);
        _cmdSN++;
        return pdu;
    }

    public byte[] ReserveOut(ReservationAction action, ulong key, ulong actionKey = 0)
    {
        var list = new byte[24];
        list.Set64(0, key);
        list.Set64(8, actionKey);
        list[20] = 1; // APTPL
        const byte Type = (byte)ReservationType.WriteExclusiveRegistrantsOnly;
        return Command([0x5F, (byte)action, Type, 0, 0, 0, 0, 0, 24, 0], list);
    }

    public byte[] Write(int lba, int value, bool fua = false) =>
        Command(Cdb10(0x2A, lba, 1, (byte)(fua ? 8 : 0)), Block(value));

    public TestInitiator LogIn(string name, byte isid = 1)
    {
        Assert.Equal(0, Exchange(LoginPdu(ToFullFeature, Identity(name), isid)).LoginStatus);
        Assert.Equal(Sense.PowerOnOrReset, Run([0]).Sense);
        return this;
    }

    public Response Run(byte[] cdb) => Exchange(Command(cdb));

    /// <summary>Waits until the target has read all PDUs. Fails if another response comes first.</summary>
    public void Ping() => Assert.Equal(Opcode.NopIn, Exchange(Immediate(Opcode.NopOut, 0x80, [])).Opcode);

    public Response Exchange(byte[] pdu)
    {
        Send(pdu);
        return Receive();
    }

    public void Send(byte[] pdu) => _stream.Write(pdu);

    public Response Receive()
    {
        var header = new byte[Pdu.HeaderBytes];
        _stream.ReadExactly(header);
        var data = new byte[Pdu.Padded((int)header.Get32(4))];
        _stream.ReadExactly(data);
        return new(header, data[..(int)header.Get32(4)]);
    }

    /// <summary>Discards input until the target closes the connection.</summary>
    public void AssertClosed()
    {
        try
        {
            _stream.CopyTo(Stream.Null);
        }
        catch (IOException error)
        {
            Assert.Equal(SocketError.ConnectionReset, (error.InnerException as SocketException)?.SocketErrorCode);
        }
    }

    public void Dispose() => _stream.Dispose();

    private static byte[] NewPdu(int opcode, int flags, byte[] data)
    {
        var pdu = new byte[Pdu.HeaderBytes + Pdu.Padded(data.Length)];
        (pdu[0], pdu[1]) = ((byte)opcode, (byte)flags);
        pdu.Set32(4, data.Length);
        data.CopyTo(pdu, Pdu.HeaderBytes);
        return pdu;
    }
}
