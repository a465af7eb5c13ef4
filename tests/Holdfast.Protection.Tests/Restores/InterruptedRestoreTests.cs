using Holdfast.Protection.Backups;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Tests.Trees;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Restores;

[Collection(nameof(ResticCollection))]
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class InterruptedRestoreTests(ResticVault vault)
{
    private static readonly string[] Names = ["a", "b", "c"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_partly_written_new_file_is_named_and_existing_files_are_untouched(bool overwrites)
    {
        var (source, target) = (vault.NewFolder("source"), vault.NewFolder("target"));
        var random = new Random(1);
        foreach (var folder in overwrites ? [source, target] : (string[])[source])
        {
            Directory.CreateDirectory($"{folder}/tree");
            foreach (var name in Names)
            {
                var content = new byte[folder == source ? 9 << 20 : 100]; // A chunk has at most 8 MiB.
                random.NextBytes(content);
                await File.WriteAllBytesAsync($"{folder}/tree/{name}", content);
            }
        }

        var backup = await vault.BackupAsync(source, "tree");
        await vault.Vault.LoadIndexAsync(default);
        List<FileIssue> issues = [];
        var request = new RestoreRequest
        {
            Tree = backup.Tree,
            Target = target,
            Workers = 1,
            OnIssue = issues.Add,
        };
        var stopping = new TreeRestore(new OneBlobSource(new VaultRestoreSource(vault.Vault)), TimeProvider.System);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stopping.RunAsync(request, default));

        Assert.Equal(overwrites ? 0 : 1, issues.Count);
        Assert.All(issues, issue => Assert.Contains("incomplete", issue.Message, StringComparison.Ordinal));
        Assert.All(Names.Select(name => $"/tree/{name}").Except(issues.Select(issue => issue.Path)), path =>
            Assert.Equal(overwrites ? 100 : null, LengthOf(target + path))
        );
        Assert.Equal(overwrites ? Names.Length : 1, Directory.GetFiles($"{target}/tree").Length);

        Assert.Equal(0, (await new TreeRestore(vault.Vault, TimeProvider.System).RunAsync(request, default)).Failures);
        Assert.All(Names, name =>
            Assert.True(
                File.ReadAllBytes($"{source}/tree/{name}").SequenceEqual(File.ReadAllBytes($"{target}/tree/{name}"))
            )
        );
    }

    private static long? LengthOf(string path) => File.Exists(path) ? new FileInfo(path).Length : null;

    /// <summary>Is cancelled after the first data blob.</summary>
    private sealed class OneBlobSource(IRestoreSource source) : IRestoreSource
    {
        public bool IsNear => true;

        public bool TryFind(BlobId id, out PackedBlob blob) => source.TryFind(id, out blob);

        public bool TryGetLength(BlobKind kind, BlobId id, out int length) => source.TryGetLength(kind, id, out length);

        public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
            source.LoadAsync(kind, id, cancellationToken);

        public async Task ReadPackAsync(
            BlobId pack,
            IReadOnlyList<PackedBlob> blobs,
            Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
            CancellationToken cancellationToken
        )
        {
            await source.ReadPackAsync(pack, [blobs[0]], receive, cancellationToken);
            throw new OperationCanceledException();
        }
    }
}
