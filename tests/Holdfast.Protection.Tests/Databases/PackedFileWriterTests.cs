using System.Text;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PackedFileWriterTests
{
    [Fact]
    public async Task The_files_of_one_pack_take_one_request_and_a_wrong_size_is_refused()
    {
        var reads = 0;
        using var target = new TempDirectory();
        using var password = new VaultPassword("secret");
        await using var backend = new FaultyBackend(new MemoryBackend(), Count);
        VaultInitOptions options = new() { KeyDerivation = new ScryptParameters(1024, 8, 1) };
        await using var vault = await VaultRepository.InitAsync(backend, password, options, default);
        List<(Node Node, string Path)> files = [];
        for (var number = 100; number < 200; number++)
        {
            BlobId[] content = [await SaveAsync("-"), await SaveAsync($"{number}"), await SaveAsync("-")];
            Node node = new()
            {
                Name = $"{number}",
                Type = NodeType.File,
                Mode = 0x180,
                Size = 5,
                Content = content,
            };
            files.Add((node, target[node.Name]));
        }

        await vault.FlushAsync(default);
        var meter = new DatabaseRestoreMeter(TimeProvider.System);
        meter.SetTotal(1000);
        var stored = new StoredFiles(vault, meter);

        await stored.LayDownAsync([.. files], FileOwner.Self, default);

        Assert.Equal((1, 500), (reads, meter.Read().BytesDone));
        Assert.All(files, file => Assert.Equal($"-{file.Node.Name}-", File.ReadAllText(file.Path)));
        var refused = await Assert.ThrowsAsync<HoldfastException>(() =>
            stored.LayDownAsync(files[0].Node with { Size = 6 }, target["short"], FileOwner.Self, default)
        );
        Assert.Equal("tree.damaged", refused.Code);

        async Task<BlobId> SaveAsync(string text) =>
            (await vault.SaveAsync(BlobKind.Data, Encoding.UTF8.GetBytes(text), default)).Id;

        Fault Count(BackendCall call)
        {
            reads += call.Operation == BackendOperation.Read ? 1 : 0;
            return Fault.None;
        }
    }
}
