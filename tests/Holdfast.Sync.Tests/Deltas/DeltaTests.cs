using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Endpoints;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Deltas;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class DeltaTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task An_insertion_sends_little_and_an_interrupted_transfer_resumes()
    {
        _sync.A.WriteRandom("file", 8 << 20, 1);
        await using var source = await _sync.A.Connect().ScanAsync();
        await using var target = await _sync.B.Connect().ScanAsync();
        long sent = 0;
        await Assert.ThrowsAsync<IOException>(() =>
            source.SendAsync(target, "file", block =>
                _ = (sent += block.Data.Length) <= 6 << 20 ? 0 : throw new IOException()
            )
        );

        sent = 0;
        await source.SendAsync(target, "file", block => sent += block.Data.Length);
        Assert.InRange(sent, 1, 4 << 20);

        var bytes = await File.ReadAllBytesAsync(_sync.A["file"]);
        _sync.A.Write("file", [.. bytes[..1234567], .. "inserted"u8, .. bytes[1234567..]]);
        await source.RefreshAsync(null, default);
        sent = 0;
        await source.SendAsync(target, "file", block => sent += block.Data.Length);
        Assert.InRange(sent, 1, 64 << 10);
        Assert.Equal(_sync.A.List(), _sync.B.List());
    }

    [Fact]
    public async Task Damaged_content_and_signatures_never_produce_a_wrong_file()
    {
        var text = string.Concat(Enumerable.Range(0, 8000));
        _sync.A.Write("file", text + text[..2000]);
        _sync.B.Write("file", text);
        await using var source = await _sync.A.Connect().ScanAsync();
        await using var target = await _sync.B.Connect().ScanAsync();
        var (entry, current) = (await source.GetAsync("file"), await target.GetAsync("file"));
        var signature = (await target.SignAsync([entry], default))[0].ToArray();
        var block = await source
            .ReadContentAsync([new(entry.Reference, signature)], default)
            .Select(block => block.Data.ToArray())
            .SingleAsync();
        var random = new Random(22);

        for (var i = 0; i < 200; i++)
        {
            var content =
                i % 2 == 0
                    ? AsyncEnumerable.Repeat(new ContentBlock(Damage(block), 0), 1)
                    : source.ReadContentAsync([new(entry.Reference, Damage(signature))], default);

            // With a stale sequence number, even intact content is only staged.
            var expected = i % 2 == 0 ? current.Sequence : 0;
            var error = await Record.ExceptionAsync(() =>
                target.ApplyAsync(EndpointDriver.Operation(OperationKind.Write, entry, expected), content)
            );

            Assert.True(error is null or HoldfastException { Code: "sync.invalid-data" }, error?.ToString());
            Assert.True(_sync.B.Read("file") == text || _sync.B.Read("file") == _sync.A.Read("file"));
        }

        Assert.Empty(_sync.B.Partials());

        byte[] Damage(byte[] bytes)
        {
            var copy = bytes[..(random.Next(4) == 0 ? random.Next(1, bytes.Length) : bytes.Length)];
            copy[random.Next(random.Next(2) == 0 ? Math.Min(copy.Length, 24) : copy.Length)] ^= (byte)
                random.Next(1, 256);
            return copy;
        }
    }

    [Fact]
    public void A_delta_stops_early_when_its_file_changes()
    {
        const int Size = 2 * (int)DeltaEncoder.CheckInterval;
        _sync.A.Write("file", new byte[Size]);
        using var file = Descriptor.OpenToRead(LinuxPath.Of(_sync.A["file"]), directory: false);
        using var signature = new Signature(Signature.Create(file, null, default));
        using var writer = new BlockWriter(block => block.Buffer.Dispose());
        using var encoder = new DeltaEncoder(writer);

        Assert.True(signature is { HasChunks: true });
        Assert.Null(encoder.Encode(file, Size, signature, () => false));
    }
}
