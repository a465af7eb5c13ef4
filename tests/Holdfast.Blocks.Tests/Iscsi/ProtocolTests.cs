using System.Net.Sockets;
using System.Security.Cryptography;
using Holdfast.Blocks.Iscsi;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;
using Holdfast.Linux.Native;
using static Holdfast.Blocks.Tests.Iscsi.TestInitiator;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class ProtocolTests
{
    private static readonly ChapAccount Account = new("user", "initiator-secret"u8.ToArray());

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_write_cache_is_reported_truthfully_and_flushed_on_request(bool writeThrough)
    {
        await using var target = new TestTarget(writeThrough: writeThrough);
        using var initiator = target.LogIn("a");

        Assert.Equal(writeThrough ? 0 : 4, initiator.Run([0x1A, 0, 8, 0, 255, 0]).Succeeded()[6]);
        initiator.Exchange(initiator.Write(0, 1)).Succeeded();
        Assert.Equal(writeThrough ? 1 : 0, target.Disk.Durable[0]);
        initiator.Run(Cdb10(0x35, 0, 0)).Succeeded();
        Assert.Equal(1, target.Disk.Durable[0]);
        initiator.Exchange(initiator.Write(0, 2, fua: true)).Succeeded();
        Assert.Equal(2, target.Disk.Durable[0]);
    }

    [Fact]
    public async Task An_inquiry_may_carry_the_LUN_as_in_SCSI_2_but_a_read_may_not()
    {
        await using var target = new TestTarget();
        using var initiator = target.LogIn("a");

        Assert.Equal(
            initiator.Run([0x12, 0, 0, 0, 36, 0]).Succeeded(),
            initiator.Run([0x12, 0x20, 0, 0, 36, 0]).Succeeded()
        );
        Assert.Equal(Sense.InvalidFieldInCdb, initiator.Run(Cdb10(0x28, 0, 1, flags: 0x20)).Sense);
    }

    [Fact]
    public async Task Disk_errors_become_sense_data()
    {
        await using var target = new TestTarget();
        using var initiator = target.LogIn("a");

        target.Disk.Errno = Errno.InputOutput;
        Assert.Equal(Sense.WriteError, initiator.Exchange(initiator.Write(0, 1)).Sense);
        Assert.Equal(Sense.UnrecoveredReadError, initiator.Run(Cdb10(0x28, 0, 1)).Sense);
    }

    [Fact]
    public async Task An_initiator_that_ran_out_of_space_writes_nothing_until_it_has_logged_out()
    {
        await using var target = new TestTarget();
        using var first = target.LogIn("a");
        target.Disk.Errno = Errno.NoSpace;
        Assert.Equal(Sense.SpaceAllocationFailed, first.Exchange(first.Write(0, 1)).Sense);
        target.Disk.Errno = null;

        using var reconnected = target.LogIn("a");
        Assert.Equal(Sense.SpaceAllocationFailed, reconnected.Exchange(reconnected.Write(0, 2)).Sense);
        Assert.Equal(Block(0), reconnected.Run(Cdb10(0x28, 0, 1)).Succeeded());
        Assert.Equal(SessionTable.ReadOnlyCode, Assert.Single(target.Problems.Current).Code);
        reconnected.Exchange(reconnected.Immediate(Opcode.LogoutRequest, 0x80, []));

        using var next = target.LogIn("a");
        next.Exchange(next.Write(0, 3)).Succeeded();
        Assert.Empty(target.Problems.Current);
    }

    [Theory]
    [InlineData(ToFullFeature, "SessionType=Normal")]
    [InlineData(ToFullFeature, "SessionType=Discovery")]
    [InlineData(0x83, "AuthMethod=None")]
    [InlineData(0x83, "InitiatorAlias=none")]
    public async Task A_login_without_chap_is_refused(int flags, string key)
    {
        await using var target = new TestTarget(TestTarget.Defaults with { Chap = Account });
        using var initiator = new TestInitiator(target.Portal);

        Assert.Equal(0x0201, initiator.Exchange(LoginPdu(flags, [.. Identity("a"), key])).LoginStatus);
        initiator.AssertClosed();
    }

    [Theory]
    [InlineData("user", false, 0)]
    [InlineData("other", false, 0x0201)]
    [InlineData("user", true, 0x0201)]
    public async Task Chap_needs_the_user_and_refuses_a_reflected_challenge(string user, bool reflects, int status)
    {
        var mutual = new ChapAccount("target", "target-secret"u8.ToArray());
        await using var target = new TestTarget(TestTarget.Defaults with { Chap = Account, MutualChap = mutual });
        using var initiator = new TestInitiator(target.Portal);
        var early = initiator.Exchange(LoginPdu(0x83, [.. Identity("a"), "AuthMethod=None,CHAP"]));
        var challenge = initiator.Exchange(LoginPdu(0, ["CHAP_A=7,5"])).Keys;
        var identifier = (byte)TextKeys.ParseNumber(challenge["CHAP_I"])!;
        byte[] message = [identifier, .. Account.Secret.Span, .. TextKeys.ParseBinary(challenge["CHAP_C"])!];
        string[] keys = [$"CHAP_N={user}", $"CHAP_R=0b{Convert.ToBase64String(SHA256.HashData(message))}", "CHAP_I=1"];

        var last = initiator.Exchange(LoginPdu(0x83, [.. keys, $"CHAP_C={(reflects ? challenge["CHAP_C"] : "0x12")}"]));

        Assert.Equal((0, status), (early.Header[1], last.LoginStatus));
    }

    [Theory]
    [InlineData("a", "Normal", 0)]
    [InlineData("b", "Normal", 0x0202)]
    [InlineData("b", "Discovery", 0x0202)]
    public async Task The_allow_list_covers_logins_and_discovery(string name, string type, int status)
    {
        await using var target = new TestTarget(TestTarget.Defaults with { AllowedInitiators = ["iqn.a"] });
        using var initiator = new TestInitiator(target.Portal);

        var response = initiator.Exchange(LoginPdu(ToFullFeature, [.. Identity(name), $"SessionType={type}"]));

        Assert.Equal(status, response.LoginStatus);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(20)]
    [InlineData(60)]
    public async Task Digests_are_checked_and_sent(int damagedByte)
    {
        byte[] digestOfZeroes = [0xAA, 0x36, 0x91, 0x8A]; // RFC 7143, A.4
        await using var target = new TestTarget();
        using var initiator = new TestInitiator(target.Portal);
        initiator.Exchange(LoginPdu(ToFullFeature, [.. Identity("a"), "HeaderDigest=CRC32C", "DataDigest=CRC32C"]));
        var ping = initiator.Immediate(Opcode.NopOut, 0x80, new byte[32]);
        byte[] pdu = [.. ping[..48], 0, 0, 0, 0, .. ping[48..], .. digestOfZeroes];
        Digest.Write(pdu.AsSpan(0, 48), pdu.AsSpan(48));
        if (damagedByte >= 0)
            pdu[damagedByte] ^= 1;

        initiator.Send(pdu);

        using var stream = new NetworkStream(initiator.Socket);
        var reply = new byte[pdu.Length];
        var length = stream.ReadAtLeast(reply, reply.Length, throwOnEndOfStream: false);
        Assert.Equal(damagedByte < 0 ? reply.Length : 0, length);
        Assert.Equal(damagedByte < 0, Digest.Matches(reply.AsSpan(0, 48), reply.AsSpan(48)));
        Assert.Equal(damagedByte < 0, reply.AsSpan().EndsWith(digestOfZeroes));
    }

    [Fact]
    public async Task A_connection_that_does_not_log_in_is_closed()
    {
        await using var target = new TestTarget(TestTarget.Defaults with { LoginTimeout = TimeSpan.Zero });
        using var silent = new TestInitiator(target.Portal);

        silent.AssertClosed();

        Assert.Contains("login took too long", Assert.Single(target.Warnings));
    }

    [Fact]
    public async Task A_silent_session_is_pinged_and_then_closed()
    {
        var second = TimeSpan.FromSeconds(1);
        await using var target = new TestTarget(
            TestTarget.Defaults with
            {
                PingInterval = second / 2,
                IdleTimeout = second,
            }
        );
        using var silent = new TestInitiator(target.Portal);
        silent.Exchange(LoginPdu(ToFullFeature, Identity("a")));

        Assert.Equal(Opcode.NopIn, silent.Receive().Opcode);
        silent.AssertClosed();
    }

    [Fact]
    public async Task At_the_connection_limit_sessions_stay_and_anonymous_connections_give_way()
    {
        var options = TestTarget.Defaults with { MaxConnections = 2, LoginTimeout = TimeSpan.FromHours(1) };
        await using var target = new TestTarget(options);
        using var first = target.LogIn("a");
        using var anonymous = new TestInitiator(target.Portal);

        using var second = target.LogIn("b");
        using var third = new TestInitiator(target.Portal);

        anonymous.AssertClosed();
        third.AssertClosed();
        first.Ping();
        second.Ping();
    }

    [Fact]
    public async Task Data_is_requested_only_while_there_is_buffer_space()
    {
        await using var target = new TestTarget();
        using var initiator = target.LogIn("a");

        for (var i = 0; i < 3; i++)
            initiator.Send(initiator.Command(Cdb10(0x2A, 0, 8192), [], BlockRange.MaxTransferBytes));

        Assert.Equal(Opcode.ReadyToTransfer, initiator.Receive().Opcode);
        Assert.Equal(Opcode.ReadyToTransfer, initiator.Receive().Opcode);
        initiator.Ping();
    }
}
