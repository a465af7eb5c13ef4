using System.Net.Sockets;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;
using static Holdfast.Blocks.Tests.Iscsi.TestInitiator;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class FuzzTests
{
    private static readonly string[] Keys =
    [
        .. "AuthMethod CHAP_A CHAP_I CHAP_C CHAP_N CHAP_R HeaderDigest DataDigest SessionType SendTargets".Split(' '),
        .. "MaxRecvDataSegmentLength MaxBurstLength FirstBurstLength DefaultTime2Wait X-other".Split(' '),
    ];

    private static readonly string[] Values =
    [
        .. "|0|5|-1|512|0x|0xFFFFFFFF|0xz|0b|0b=|CHAP|None|CRC32C,|Discovery|All|99999999999|\u00e9=".Split('|'),
        new('7', 3000),
    ];

    private static int Seeds => Tier.IsLong ? 2000 : 40;

    [Fact]
    public async Task A_malformed_packet_closes_only_its_own_connection()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            // A target reports only its first warnings, so each gets few connections.
            var random = new Random(seed);
            await using var target = new TestTarget();
            using var bystander = target.LogIn("bystander");
            for (var i = 0; i < 15; i++)
                SendDamaged(target, random);

            bystander.Ping();
            AssertNoInternalError(target, seed);
        }
    }

    [Fact]
    public async Task Malformed_chap_messages_never_authenticate()
    {
        string[][] steps =
        [
            [.. Identity("a"), "AuthMethod=CHAP"],
            ["CHAP_A=5"],
        ];
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            await using var target = new TestTarget(TestTarget.Defaults with { Chap = new("5", new byte[12]) });
            using var initiator = new TestInitiator(target.Portal);
            foreach (var step in steps.Take(random.Next(3)))
                initiator.Exchange(LoginPdu(0, step));

            var response = initiator.Exchange(LoginPdu(0x83, RandomKeys(random)));

            Assert.Equal(0, response.Header[1] & 0x80);
            AssertNoInternalError(target, seed);
        }
    }

    [Fact]
    public async Task Every_cdb_gets_a_status()
    {
        var random = new Random(1);
        await using var target = new TestTarget();
        using var initiator = target.LogIn("a");
        var good = 0;
        for (var i = 0; i < Seeds * 250; i++)
        {
            var (usage, cdb) = (CommandTable.All[random.Next(CommandTable.All.Count)].Usage, SparseBytes(random, 16));
            (cdb[0], cdb[1]) = (usage[0], random.Next(2) == 0 ? usage[1] : cdb[1]);
            var data = random.Next(2) == 0 ? SparseBytes(random, random.GetItems([0, 8, 24, 512, 1024], 1)[0]) : null;

            var response = initiator.Exchange(initiator.Command(cdb, data));

            Assert.True(response.Opcode is Opcode.ScsiResponse or Opcode.DataIn, Convert.ToHexString(cdb));
            good += response.Status == ScsiStatus.Good ? 1 : 0;
        }

        Assert.NotEqual(0, good);
    }

    private static void SendDamaged(TestTarget target, Random random)
    {
        using var initiator = new TestInitiator(target.Portal);
        var isLoggedIn = random.Next(3) > 0;
        if (isLoggedIn)
            initiator.LogIn("fuzzer");
        byte[][] pdus = isLoggedIn
            ? [.. Enumerable.Range(0, 4).Select(_ => RandomRequest(initiator, random))]
            :
            [
                LoginPdu(
                    random.GetItems([0, 0x40, 0x81, ToFullFeature], 1)[0],
                    [.. Identity("f"), .. RandomKeys(random)]
                ),
            ];
        byte[] bytes = [.. pdus.SelectMany(pdu => Damage(pdu, random))];
        try
        {
            initiator.Socket.Send(bytes);
            initiator.Socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            return; // The target has closed the connection already.
        }

        initiator.AssertClosed();
    }

    private static byte[] RandomRequest(TestInitiator initiator, Random random) =>
        random.Next(5) switch
        {
            0 => initiator.Write(random.Next(4096), 1),
            1 => initiator.Command(Cdb10(0x2A, 0, 4), [], expected: 2048),
            2 => initiator.Command(Cdb10(0x28, 0, random.Next(64))),
            3 => initiator.Immediate(Opcode.TextRequest, 0x80, TextKeys.Encode(RandomKeys(random))),
            _ => initiator.Immediate((Opcode)random.Next(8), 0x80 | random.Next(9), SparseBytes(random, 16)),
        };

    private static byte[] Damage(byte[] pdu, Random random)
    {
        for (var count = random.Next(3); count > 0; count--)
            pdu[random.Next(random.Next(4) == 0 ? pdu.Length : Pdu.HeaderBytes)] = (byte)random.Next(256);
        return pdu;
    }

    private static string[] RandomKeys(Random random) =>
        [.. random.GetItems(Keys, 2).Distinct().Select(key => $"{key}={Values[random.Next(Values.Length)]}")];

    private static byte[] SparseBytes(Random random, int length) =>
        [
            .. Enumerable
                .Range(0, length)
                .Select(_ => random.Next(5) > 0 ? (byte)0 : (byte)(random.Next(256) >> random.Next(8))),
        ];

    private static void AssertNoInternalError(TestTarget target, int seed) =>
        Assert.All(target.Warnings, warning => Assert.DoesNotContain("internal error", $"seed {seed}: {warning}"));
}
