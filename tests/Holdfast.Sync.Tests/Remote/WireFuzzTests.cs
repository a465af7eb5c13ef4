using Google.Protobuf;
using Grpc.Core;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Tests.Watching;
using Holdfast.Vault.Blobs;
using Wire = Holdfast.Sync.Remote.Wire;

namespace Holdfast.Sync.Tests.Remote;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class WireFuzzTests
{
    private static readonly int Scale = Tier.IsLong ? 20 : 1;
    private static readonly string[] Paths = ["f", "d", "d/f", "link", "link/secret", "link/new", "../outside/new"];

    private static readonly SyncOperation Sample = new()
    {
        Kind = OperationKind.Move,
        Entry = new()
        {
            Path = SyncPath.Create([(byte)'d', (byte)'/', 0xFF]),
            Kind = EntryKind.File,
            Version = VersionVector.Empty.Advance(new(7), 3),
            Sequence = 9,
            Size = 5,
            Hash = BlobId.Of("hello"u8),
            Metadata = new()
            {
                Mode = 0x1A4,
                Uid = 1,
                Gid = 2,
                ModifiedNanoseconds = -3,
                Attributes = [new("user.a", [0, 1])],
            },
            LinkGroup = -4,
            Problem = new("sync.example", "Text."),
        },
        ExpectedSequence = 8,
        IsResolution = true,
        ConflictPath = SyncPath.Parse("d/other"),
        Origin = new(SyncPath.Parse("f"), 6),
        OriginVersion = VersionVector.Empty.Advance(new(8), 1),
    };

    [Fact]
    public void An_operation_survives_the_wire()
    {
        var bytes = new Wire.Operations { Items = { WireEncoder.Encode(Sample) } }.ToByteArray();

        Assert.Equal(Sample, Assert.Single(WireDecoder.Decode(Wire.Operations.Parser.ParseFrom(bytes))));
    }

    [Fact]
    public void The_decoder_accepts_or_refuses_damaged_messages_in_bounded_memory()
    {
        var operation = WireEncoder.Encode(Sample);
        var path = operation.Entry.Path;
        (IMessage Valid, Func<byte[], object> Decode)[] decoders =
        [
            (new Wire.Operations { Items = { operation } }, bytes =>
                WireDecoder.Decode(Wire.Operations.Parser.ParseFrom(bytes))
            ),
            (new Wire.Entries { Items = { operation.Entry } }, bytes =>
                WireDecoder.Decode(Wire.Entries.Parser.ParseFrom(bytes))
            ),
            (
                new Wire.Results
                {
                    Items =
                    {
                        new Wire.Result { Outcome = 4, Problem = operation.Entry.Problem },
                    },
                },
                bytes => WireDecoder.Decode(Wire.Results.Parser.ParseFrom(bytes))
            ),
            (new Wire.FileRequests { Items = { new Wire.FileRequest { File = operation.Origin } } }, bytes =>
                WireDecoder.Decode(Wire.FileRequests.Parser.ParseFrom(bytes))
            ),
            (
                new Wire.Versions
                {
                    Items =
                    {
                        new Wire.OldVersion { Path = path, KeptAt = DateTimeOffset.MaxValue.UtcTicks },
                    },
                },
                bytes => WireDecoder.Decode(Wire.Versions.Parser.ParseFrom(bytes))
            ),
            (
                new Wire.Queries
                {
                    Items =
                    {
                        new Wire.Query { Hash = operation.Entry.Hash, Limit = 1 },
                    },
                },
                bytes => WireDecoder.Decode(Wire.Queries.Parser.ParseFrom(bytes))
            ),
        ];
        var random = new Random(1);
        var refused = 0;
        for (var round = 0; round < 20_000 * Scale; round++)
        {
            var (valid, decode) = decoders[round % decoders.Length];
            var bytes = Damage(valid.ToByteArray(), random);
            var allocated = GC.GetAllocatedBytesForCurrentThread();

            var error = Record.Exception(() => decode(bytes));

            Assert.True(
                error is null or HoldfastException or InvalidProtocolBufferException,
                $"Round {round}: {error}"
            );
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 1 << 20);
            refused += error is null ? 0 : 1;
        }

        Assert.InRange(refused, 1, 20_000 * Scale - 1);
    }

    [Fact]
    public async Task Random_operations_and_damaged_content_neither_crash_the_server_nor_leave_its_root()
    {
        using var scratch = new Scratch();
        scratch.Run(
            "mkdir -p root/d outside source; echo secret >outside/secret; ln -s ../outside root/link; seq 999 | tee root/f >source/f"
        );
        const string Listing = "find outside -printf '%p %s %m %n %C@\\n'";
        scratch.Run($"{Listing} >before");
        var (file, content) = await ReadFileAsync(scratch["source"]);
        await using var served = new ServedFolder(root: scratch["root"]);
        var endpoint = await served.ConnectAsync(".");
        await endpoint.OpenAsync(new() { SyncId = "fuzz", Writable = true }, default);
        await endpoint.RefreshAsync(null, default);
        var random = new Random(2);
        var applied = 0;

        for (var round = 0; round < 300 * Scale; round++)
        {
            var operation = WireEncoder.Encode(Sample with { Entry = file, ConflictPath = null });
            operation.Kind = random.Next(8);
            operation.Entry.Kind = (int)(
                (OperationKind)operation.Kind switch
                {
                    OperationKind.CreateDirectory => EntryKind.Directory,
                    OperationKind.CreateSymlink => EntryKind.Symlink,
                    OperationKind.Delete => EntryKind.Deleted,
                    _ => EntryKind.File,
                }
            );
            if (operation.Entry.Kind == (int)EntryKind.Symlink)
                operation.Entry.LinkTarget = ByteString.CopyFromUtf8(scratch["outside"]);
            (operation.Entry.Path, operation.ExpectedSequence) = await PickAsync(endpoint, random);
            (operation.Origin.Path, operation.Origin.Sequence) = await PickAsync(endpoint, random);
            if (
                (OperationKind)operation.Kind
                is not (OperationKind.Copy or OperationKind.Move or OperationKind.HardLink)
            )
                operation.Origin = null;
            var batch = new Wire.Operations { Items = { operation } }.ToByteArray();

            // The server must not refuse a request that is still being written. HttpClient can then send data after it
            // has reset the stream, for which Kestrel closes the connection.
            var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            served.Link.Server.Pause = written.Task;
            using var call = served.Connection.Invoker.AsyncClientStreamingCall(Frame.Apply, null, default);
            var data = round % 2 == 0 ? Damage(content, random) : content;
            await ClientConnection.CompleteAsync(
                call.RequestStream,
                [
                    new(Frame.Operations, round % 4 == 0 ? Damage(batch, random) : batch),
                    new(Frame.BeginContent, default),
                    .. operation.Kind == (int)OperationKind.Write ? [new Frame(file.Size, data)] : Array.Empty<Frame>(),
                    new(Frame.End, default),
                ]
            );
            written.SetResult();
            try
            {
                applied += (await call.ResponseAsync.WaitAsync(Wait.Limit)).Items.Count(result => result.Outcome == 0);
            }
            catch (RpcException failed)
            {
                var error = RemoteErrors.Decode(failed);
                Assert.True(
                    error is { Code: not "sync.remote-failed" },
                    $"Round {round}: {error?.Message ?? failed.Message}"
                );
            }
        }

        Assert.NotEqual(0, applied);
        scratch.Run($"{Listing} | diff before - >&2");
    }

    [Fact]
    public async Task The_server_ends_cleanly_after_random_frames()
    {
        var random = new Random(3);
        for (var round = 0; round < 40 * Scale; round++)
        {
            await using var served = new ServedFolder();
            await Greeting.ReadAsync(served.Link.Client, "server", default);
            List<byte> bytes = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, 4, 0, 0, 0, 0, 0];
            for (var frame = 0; frame < 5; frame++)
            {
                var payload = new byte[random.Next(40)];
                random.NextBytes(payload);
                bytes.AddRange([
                    0,
                    0,
                    (byte)payload.Length,
                    (byte)random.Next(10),
                    (byte)random.Next(8),
                    0,
                    0,
                    0,
                    (byte)random.Next(4),
                    .. payload,
                ]);
            }

            await served.Link.Client.WriteAsync(round % 4 == 0 ? Damage([.. bytes], random) : [.. bytes]);
            await served.Link.Client.DisposeAsync();

            await served.Serving.WaitAsync(Wait.Limit);
        }
    }

    private static byte[] Damage(byte[] valid, Random random)
    {
        var bytes = valid.ToList();
        for (var edits = random.Next(1, 4); edits > 0 && bytes.Count > 0; edits--)
        {
            var at = random.Next(bytes.Count);
            switch (random.Next(6))
            {
                case 0:
                    bytes.RemoveAt(at);
                    break;
                case 1:
                    bytes.InsertRange(at, [0xFF, 0xFF, 0xFF, 0xFF, 0x07]);
                    break;
                default:
                    bytes[at] = (byte)random.Next(256);
                    break;
            }
        }

        return [.. bytes];
    }

    // The current sequence number lets the operation pass its precondition.
    private static async Task<(ByteString Path, long Sequence)> PickAsync(RemoteEndpoint endpoint, Random random)
    {
        var bytes = ByteString.CopyFromUtf8(Paths[random.Next(Paths.Length)]);
        return (
            bytes,
            SyncPath.TryCreate(bytes.Span, out var path) ? (await endpoint.LookupAsync([path], default))[0].Sequence : 0
        );
    }

    private static async Task<(SyncEntry File, byte[] Content)> ReadFileAsync(string root)
    {
        await using var source = new LocalEndpoint(new() { Root = root });
        await source.OpenAsync(new() { SyncId = "fuzz" }, default);
        await source.RefreshAsync(null, default);
        var file = (await source.HashAsync([SyncPath.Parse("f")], default))[0];
        var blocks = source.ReadContentAsync([new(file.Reference, default)], default);
        return (file, await blocks.Select(block => block.Data.ToArray()).SingleAsync());
    }
}
