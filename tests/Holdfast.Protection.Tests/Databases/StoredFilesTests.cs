using System.Text;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Tests.Images;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>Who may write to a vault may put any tree there, and proofs restore what is in it without being asked.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class StoredFilesTests : IDisposable
{
    private readonly MemoryBlobs _vault = new();
    private readonly TempDirectory _folder = new("holdfast-stored-");

    private string Target => Directory.CreateDirectory(_folder.Path + "/target").FullName;

    private string Outside => Directory.CreateDirectory(_folder.Path + "/outside").FullName;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_folder_with_the_name_of_a_link_writes_nothing_where_the_link_leads()
    {
        var content = (await _vault.SaveAsync(BlobKind.Data, "evil"u8.ToArray(), default)).Id;
        var inner = await TreeAsync($$"""{"name":"evil","type":"file","mode":420,"uid":0,"gid":0,"size":4,"content":["{{content}}"]}""");
        var root = await TreeAsync($$"""{"name":"x","type":"symlink","linktarget":"{{Outside}}","uid":0,"gid":0,"content":null}""", $$"""{"name":"x","type":"dir","mode":2147484159,"uid":0,"gid":0,"content":null,"subtree":"{{inner}}"}""");
        var before = File.GetUnixFileMode(Outside);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => new StoredFiles(_vault).LayDownAsync(root, Target, FileOwner.Self, null, default));

        Assert.Equal("tree.damaged", refused.Code);
        Assert.Empty(Directory.GetFileSystemEntries(Outside));
        Assert.Equal(before, File.GetUnixFileMode(Outside));
    }

    [Fact]
    public async Task A_folder_of_ours_is_not_made_where_the_backup_has_a_link()
    {
        await new StoredFiles(_vault).LayDownAsync(await TreeAsync($$"""{"name":"holdfast","type":"symlink","linktarget":"{{Outside}}","uid":0,"gid":0,"content":null}"""), Target, FileOwner.Self, null, default);

        Assert.Equal("database.backup-damaged", Assert.Throws<HoldfastException>(() => StoredFiles.MakeFolderWithin(Target + "/holdfast", FileOwner.Self)).Code);
    }

    private async Task<BlobId> TreeAsync(params string[] nodes) => (await _vault.SaveAsync(BlobKind.Tree, Encoding.UTF8.GetBytes($$"""{"nodes":[{{string.Join(',', nodes)}}]}"""), default)).Id;
}
