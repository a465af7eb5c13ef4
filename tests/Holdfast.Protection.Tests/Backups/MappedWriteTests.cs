using System.IO.MemoryMappedFiles;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Tests.Images;
using Holdfast.Protection.Tests.Machines;
using Holdfast.Vault.Chunking;

namespace Holdfast.Protection.Tests.Backups;

/// <summary>Linux sets a file's times when a page of a mapping becomes dirty, and not again until it was written to the disk.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class MappedWriteTests : IDisposable
{
    private readonly LoopVolume _disk = LoopVolume.Ext4();
    private readonly MemoryBlobs _vault = new();

    public void Dispose() => _disk.Dispose();

    [Fact]
    public async Task What_is_written_through_a_mapping_after_a_backup_had_read_it_is_in_the_next_one()
    {
        var file = Path.Combine(_disk.Mount, "store");
        File.WriteAllBytes(file, new byte[64 * 1024]);
        using var mapping = MemoryMappedFile.CreateFromFile(file, FileMode.Open);
        using var view = mapping.CreateViewAccessor();
        view.Write(0, (byte)1);
        var first = await BackUpAsync(Request());

        view.Write(0, (byte)2);
        // The parent began long after the file's time: nothing else says that it is to be read.
        var second = await BackUpAsync(Request() with { Parent = first.Tree, ParentBegan = TimeProvider.System.GetUtcNow().AddMinutes(10) });

        Assert.Equal((await BackUpAsync(Request())).Tree, second.Tree);
        Assert.NotEqual(first.Tree, second.Tree);
    }

    private BackupRequest Request() => new() { Sources = [new BackupSource("/disk") { ReadFrom = _disk.Mount }], Zone = TimeZoneInfo.Utc };

    private Task<BackupResult> BackUpAsync(BackupRequest request) => new TreeBackup(_vault, _vault, new Chunker(0x3DA3358B4DC173), TimeProvider.System).RunAsync(request, CancellationToken.None);
}
