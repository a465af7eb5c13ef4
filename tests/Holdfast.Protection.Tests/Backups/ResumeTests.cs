using Holdfast.Protection.Backups;
using Holdfast.Protection.Tests.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ResumeTests : IDisposable
{
    private const long Limit = 64L * 1024 * 1024;
    private const ulong Polynomial = 0x3DA3358B4DC173;
    private readonly TempDirectory _folder = new("holdfast-resume-");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_run_that_was_cut_off_is_resumed_and_reads_little_again(int checkpointsBeforeTheCut)
    {
        MakeTree();
        var whole = new MemoryBlobs();
        var expected = await Backup(whole).RunAsync(Request(), CancellationToken.None);
        var blobs = new MemoryBlobs();
        BackupCheckpoint? last = null;
        var count = 0;
        using var cut = new CancellationTokenSource();
        var first = Backup(blobs);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.RunAsync(
            Request() with
            {
                CheckpointBytes = Limit,
                OnCheckpoint = async (checkpoint, _) =>
                {
                    last = checkpoint;
                    if (++count == checkpointsBeforeTheCut) await cut.CancelAsync();
                },
            }, cut.Token));
        var readBefore = first.Meter.Read().BytesDone;
        blobs.Crash();

        var resumed = await Backup(blobs).RunAsync(Request() with { Resume = last, ParentBegan = DateTimeOffset.UnixEpoch }, CancellationToken.None);

        Assert.Equal(expected.Tree, resumed.Tree);
        Assert.InRange(readBefore - last!.SavedBytes, 0, Limit);
        Assert.InRange(resumed.Counts.ReadBytes, 0, expected.Counts.ReadBytes - last.SavedBytes + (1024 * 1024));
        Assert.True(last.SavedBytes > 0);
    }

    /// <summary>What is read ahead when a hole begins is dropped. Did it count as read for ever, all room would be used up after some hundred holes, and the run would wait for a checkpoint that never comes.</summary>
    [Fact]
    public async Task A_file_with_many_holes_is_backed_up_to_its_end()
    {
        using (var file = File.Create(Path.Combine(_folder.Path, "sparse")))
        {
            var random = new Random(3);
            var data = new byte[64 * 1024];
            for (var hole = 0; hole < 400; hole++)
            {
                random.NextBytes(data);
                file.Write(data);
                file.Seek(2 << 20, SeekOrigin.Current);
            }

            file.WriteByte(1);
        }

        var expected = await Backup(new()).RunAsync(Request(), CancellationToken.None);
        var backup = Backup(new());
        var result = await backup.RunAsync(Request() with { CheckpointBytes = 24 << 20 }, CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(expected.Tree, result.Tree);
        Assert.Equal(result.Counts.ProcessedBytes, backup.Meter.Read().BytesDone);
    }

    /// <summary>A hole costs nothing on the disk, and would cost a blob for each half MiB.</summary>
    [Fact]
    public async Task A_file_whose_hole_is_too_long_is_told_of_and_the_others_are_backed_up()
    {
        var folder = Directory.CreateDirectory(Path.Combine("/dev/shm", Path.GetFileName(_folder.Path))); // There a file may be as long as Linux can say.
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "other"), "kept");
            using (var file = File.Create(Path.Combine(folder.FullName, "long"))) file.SetLength(1L << 62);
            List<FileIssue> issues = [];
            var blobs = new MemoryBlobs();

            var result = await Backup(blobs).RunAsync(new() { Sources = [new BackupSource("top") { ReadFrom = folder.FullName }], OnIssue = issues.Add }, CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(2));

            var top = (await Tree.LoadAsync(blobs, result.Tree, default)).Find("top")!;
            Assert.Equal("other", Assert.Single((await Tree.LoadAsync(blobs, top.Subtree!.Value, default)).Nodes).Name);
            Assert.Contains("back it up with --image", Assert.Single(issues).Message, StringComparison.Ordinal);
            Assert.False(result.IsComplete);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static TreeBackup Backup(MemoryBlobs blobs) => new(blobs, blobs, new Chunker(Polynomial), TimeProvider.System);

    private BackupRequest Request() => new() { Sources = [new BackupSource("top") { ReadFrom = _folder.Path }] };

    private void MakeTree()
    {
        var random = new Random(7);
        var content = new byte[1024 * 1024];
        for (var file = 0; file < 40; file++)
        {
            var folder = _folder.CreateSubdirectory($"d{file % 4}/e{file % 8}").FullName;
            using var stream = File.Create(Path.Combine(folder, $"f{file}"));
            for (var piece = 0; piece < (file == 21 ? 120 : file % 3); piece++)
            {
                random.NextBytes(content);
                stream.Write(content);
            }

            stream.WriteByte((byte)file);
        }
    }
}
