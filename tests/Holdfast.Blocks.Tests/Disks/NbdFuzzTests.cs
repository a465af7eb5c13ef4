using System.Net.Sockets;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Tests.Disks;

/// <summary>Mutates valid conversations. Each must end cleanly, with no effect on other clients.</summary>
[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class NbdFuzzTests
{
    private const int DiskBytes = 4096;

    private static int Seeds => Tier.IsLong ? 50_000 : 500;

    [Fact]
    public async Task A_malformed_request_closes_only_its_connection()
    {
        using var sockets = SocketDirectory.Create();
        await using var disk = new PatternImage();
        await using var server = new NbdServer(sockets.PathOf("server"), disk);
        await using var bystander = await NbdClient.ConnectAsync(server.Path, "", default);
        for (var seed = 0; seed < Seeds; seed++)
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(server.Path));
            await SendAndDrainAsync(socket, Mutate(ClientConversation(), seed)).WaitAsync(Wait.Limit);

            var read = new byte[2];
            await bystander.ReadAsync(7, read, default);
            Assert.True(read is [7, 8] && !disk.WasMisused, $"Seed {seed}");
        }
    }

    [Fact]
    public async Task A_malformed_reply_fails_the_client_with_an_IO_error()
    {
        using var sockets = SocketDirectory.Create();
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(sockets.PathOf("server")));
        listener.Listen();
        var successes = 0;
        for (var seed = 0; seed < Seeds; seed++)
        {
            var serving = ServeAsync(listener, seed);
            var error = await Record.ExceptionAsync(() => ReadAsync(sockets.PathOf("server")).WaitAsync(Wait.Limit));
            await serving.WaitAsync(Wait.Limit);

            Assert.True(error is null or BlockDeviceException, $"Seed {seed}: {error}");
            successes += error is null ? 1 : 0;
        }

        Assert.InRange(successes, 1, Seeds - 1);

        static async Task ReadAsync(string path)
        {
            await using var client = await NbdClient.ConnectAsync(path, "", default);
            await client.ReadAsync(0, new byte[16], default);
        }
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task QEMU_sees_the_zero_ranges_and_does_not_read_them()
    {
        using var space = await Workspace.CreateAsync();
        using var sockets = SocketDirectory.Create();
        await using var disk = new PatternImage(1L << 36);
        await using var server = new NbdServer(sockets.PathOf("server"), disk);

        (
            await space.RunAsync(
                "qemu-img",
                "convert",
                "-f",
                "raw",
                "-O",
                "qcow2",
                $"nbd:unix:{server.Path}",
                space["copy"]
            )
        ).Succeeded();

        Assert.InRange(disk.ReadBytes, DiskBytes, 1 << 20);
    }

    private static byte[] ClientConversation()
    {
        var message = new NbdWriter(new byte[1024])
            .U32(FlagFixedNewstyle)
            .U64(OptionMagic)
            .U32(OptStructuredReply)
            .U32(0);
        message = message
            .U64(OptionMagic)
            .U32(OptSetMetaContext)
            .U32(27)
            .U32(0)
            .U32(1)
            .U32(15)
            .Bytes("base:allocation"u8);
        message = message.U64(OptionMagic).U32(OptGo).U32(8).U32(0).U16(1).U16(InfoBlockSize);
        foreach (
            var command in (NbdCommand[])
                [NbdCommand.Read, NbdCommand.BlockStatus, NbdCommand.WriteZeroes, NbdCommand.Flush, NbdCommand.Write]
        )
            message = message.Bytes(
                new NbdRequest(0, command, 1, 512, 8).WriteTo(new byte[NbdRequest.Size]).Written.Span
            );
        return message.U64(0).Written.ToArray();
    }

    private static async Task ServeAsync(Socket listener, int seed)
    {
        var greeting = new NbdWriter(new byte[256]).U64(InitMagic).U64(OptionMagic).U16(FlagFixedNewstyle);
        var info = greeting.U64(OptionReplyMagic).U32(OptGo).U32(RepInfo).U32(12).U16(InfoExport).U64(DiskBytes).U16(1);
        var handshake = info.U64(OptionReplyMagic).U32(OptGo).U32(RepAck).U32(0).Written.ToArray();
        var reply = new NbdWriter(new byte[32]).U32(SimpleReplyMagic).U32(0).U64(1).Skip(16).Written.ToArray();
        using var socket = await listener.AcceptAsync();
        if (seed % 2 == 0)
        {
            await SendAndDrainAsync(socket, Mutate(handshake, seed));
            return;
        }

        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(handshake);
        await stream.ReadExactlyAsync(new byte[26 + NbdRequest.Size]); // The flags, NBD_OPT_GO and the read.
        await SendAndDrainAsync(socket, Mutate(reply, seed));
    }

    private static async Task SendAndDrainAsync(Socket socket, byte[] bytes)
    {
        try
        {
            await socket.SendAsync(bytes);
            socket.Shutdown(SocketShutdown.Send);
            await using var stream = new NetworkStream(socket);
            await stream.CopyToAsync(Stream.Null);
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            // The peer closed the connection without reading the rest.
        }
    }

    private static byte[] Mutate(byte[] valid, int seed)
    {
        var random = new Random(seed);
        for (var count = random.Next(1, 4); count > 0; count--)
        {
            var at = random.Next(valid.Length);
            var field = valid.AsSpan(at, Math.Min(random.Next(1, 9), valid.Length - at));
            if (random.Next(2) == 0)
                field.Fill(random.GetItems<byte>([0, 0x7F, 0x80, 0xFF], 1)[0]);
            else
                field[0] ^= (byte)(1 << random.Next(8));
        }

        return random.Next(5) == 0 ? valid[..random.Next(valid.Length)] : valid;
    }

    /// <summary>Its first bytes count upwards, and the rest is zero.</summary>
    private sealed class PatternImage(long length = DiskBytes) : ISparseImage
    {
        private long _readBytes;

        public long Length => length;

        public long ReadBytes => Interlocked.Read(ref _readBytes);

        public bool WasMisused { get; private set; }

        public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            Interlocked.Add(ref _readBytes, buffer.Length);
            for (var i = 0; i < buffer.Length; i++)
                buffer.Span[i] = (byte)(offset + i < DiskBytes ? offset + i : 0);
            return Require(offset >= 0 && offset + buffer.Length <= length);
        }

        public async ValueTask<(long Length, bool IsZero)> GetExtentAsync(
            long offset,
            long limit,
            CancellationToken cancellationToken
        )
        {
            await Require(offset >= 0 && limit > 0 && offset + limit <= length);
            return offset < DiskBytes ? (Math.Min(limit, DiskBytes - offset), false) : (limit, true);
        }

        public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
            Require(false);

        public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) => Require(false);

        public ValueTask FlushAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private ValueTask Require(bool isValid)
        {
            if (!isValid)
                WasMisused = true;
            return ValueTask.CompletedTask;
        }
    }
}
