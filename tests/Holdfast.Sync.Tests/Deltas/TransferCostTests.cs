using Holdfast.Sync.Deltas;
using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Endpoints;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Deltas;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class TransferCostTests : IDisposable
{
    private const int MiB = 1 << 20;

    private readonly SyncFixture _sync = new();

    public void Dispose() => _sync.Dispose();

    [Fact]
    public void Compression_stops_on_a_fast_link_and_resumes_on_a_slow_one()
    {
        var policy = new CompressionPolicy();
        policy.AddCompressed(MiB, TimeSpan.FromMilliseconds(4));
        policy.BeginStream();

        Assert.True(Send(offset: 0, millisecondsPerMiB: 0)); // Buffers take the first bytes at any speed.
        Assert.False(Send(8 * MiB, millisecondsPerMiB: 2));
        Assert.True(Send(8 * MiB, millisecondsPerMiB: 6));
        policy.BeginStream();
        Assert.False(Send(8 * MiB, millisecondsPerMiB: 6));

        bool Send(long offset, int millisecondsPerMiB)
        {
            policy.AddSent(offset, 16 * MiB, TimeSpan.FromMilliseconds(16 * millisecondsPerMiB));
            return policy.Compresses;
        }
    }

    [Fact]
    public async Task Between_local_folders_the_kernel_copies_and_the_hash_is_recorded()
    {
        _sync.A.WriteRandom("file", 20 * MiB, 1);
        long relayed = 0;

        var result = await CopyAsync(block => relayed += block.Data.Length);

        Assert.Equal(OperationOutcome.Applied, result.Outcome);
        Assert.InRange(relayed, 1, 1024);
        Assert.Equal(_sync.A.List(), _sync.B.List());
        await using var copy = await _sync.B.Connect().ScanAsync();
        File.Copy(_sync.A["file"], _sync.C["file"]);
        await using var control = await _sync.C.Connect().ScanAsync();
        Assert.Equal(
            (await control.HashAsync([SyncPath.Parse("file")], default))[0].Hash,
            (await copy.GetAsync("file")).Hash
        );
    }

    [Fact]
    public async Task A_file_that_changes_between_its_hash_and_the_kernels_copy_does_not_arrive()
    {
        _sync.A.WriteRandom("file", 2 * MiB, 1);

        var result = await CopyAsync(block =>
        {
            if (block.Shared is null)
                return;
            Thread.Sleep(300); // A sender that did not wait for the copy would finish now.
            using var file = File.OpenWrite(_sync.A["file"]);
            file.Write("changed"u8);
        });

        Assert.Equal(OperationOutcome.Stale, result.Outcome);
        Assert.False(File.Exists(_sync.B["file"]));
    }

    [Fact]
    public async Task A_delta_is_verified_because_its_basis_can_change_after_the_signature()
    {
        _sync.A.WriteRandom("file", MiB, 1);
        _sync.B.WriteRandom("file", MiB, 1);
        await using var source = await _sync.A.Connect().ScanAsync();
        await using var target = await _sync.B.Connect().ScanAsync();
        var entry = await source.GetAsync("file");
        var signature = (await target.SignAsync([entry], default))[0];
        _sync.B.WriteRandom("file", MiB, 2);
        await target.RefreshAsync(null, default);

        var result = await target.ApplyAsync(
            EndpointDriver.Operation(OperationKind.Write, entry, (await target.GetAsync("file")).Sequence),
            source.ReadContentAsync([new(entry.Reference, signature)], default)
        );

        Assert.Equal(OperationOutcome.Stale, result.Outcome);
    }

    private async Task<OperationResult> CopyAsync(Action<ContentBlock> onBlock)
    {
        await using var source = await _sync.A.Connect().ScanAsync();
        await using var target = await _sync.B.Connect().ScanAsync();
        var entry = await source.GetAsync("file");
        var blocks = source.ReadContentAsync([new(entry.Reference, default) { IsLocal = true }], default);
        return await target.ApplyAsync(
            EndpointDriver.Operation(OperationKind.Write, entry),
            blocks.Select(block =>
            {
                onBlock(block);
                return block;
            })
        );
    }
}
