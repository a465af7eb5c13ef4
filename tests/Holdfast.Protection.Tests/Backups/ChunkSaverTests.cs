using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Tests.Images;
using Holdfast.Vault.Chunking;

namespace Holdfast.Protection.Tests.Backups;

/// <summary>Nothing that was read and will not be saved may keep others from reading: no checkpoint ever tells of it.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ChunkSaverTests
{
    private const int Limit = 3 * Chunker.MaxBytes;
    private static readonly TimeSpan Generous = TimeSpan.FromMinutes(2);
    private readonly CheckpointGate _gate = new(Limit);
    private readonly MemoryBlobs _blobs = new();

    [Fact]
    public async Task A_content_that_cannot_be_read_to_its_end_leaves_all_room_to_others()
    {
        using var buffers = new ChunkBuffers(4);
        var progress = new ContentProgress(0, [], _gate);
        var content = new PacedContent(5 << 20) { At = 5 << 20, Then = static () => throw new LinuxError(5, "read") };

        await Assert.ThrowsAsync<LinuxError>(() => Saver(buffers).SaveAsync(content, progress, _gate, default));

        _gate.Publish(progress.Saved().ReadBytes);
        Assert.True(_gate.EnterAsync(Limit, default).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_small_file_that_cannot_be_read_leaves_all_room_to_others()
    {
        // Linux says that it has 4096 bytes, and refuses to read them.
        const string Unreadable = "/sys/class/net/lo/speed";
        using var buffers = new ChunkBuffers(4);
        List<FileIssue> issues = [];
        var request = new BackupRequest { Sources = [new(Unreadable)], CheckpointBytes = Limit, OnIssue = issues.Add };
        var run = new BackupRun(_blobs, _blobs, new Chunker(Polynomial), buffers, new BackupMeter(TimeProvider.System), request, default);
        var root = new OpenDirectory(null, 0, "/", null, null);
        var jobs = new FileQueue();
        await jobs.AddAsync(new(root, root.AddSlot(), "speed", LinuxPath.Of(Unreadable), null), default);
        jobs.Complete();

        await new FileReader(run).RunAsync(jobs, default);

        Assert.Equal(FileIssueKind.Unreadable, Assert.Single(issues).Kind);
        Assert.True(run.Gate!.EnterAsync(Limit, default).IsCompletedSuccessfully);
    }

    /// <summary>A part of a chunk is not saved before the rest of it is read. If parts may come to the limit, all wait for room that nobody can make.</summary>
    [Fact]
    public async Task Contents_that_are_in_the_middle_of_long_chunks_do_not_keep_each_other_waiting_for_ever()
    {
        using var buffers = new ChunkBuffers(8);
        using var goOn = new ManualResetEventSlim();
        var saver = Saver(buffers);
        List<ContentProgress> all = [.. Enumerable.Range(0, 4).Select(_ => new ContentProgress(0, [], _gate))];
        List<Task> saving = [];
        foreach (var progress in all.Take(3))
        {
            var came = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var content = new PacedContent(Chunker.MaxBytes)
            {
                At = 7 << 20,
                Then = () =>
                {
                    came.TrySetResult();
                    goOn.Wait();
                },
            };
            saving.Add(Task.Factory.StartNew(() => saver.SaveAsync(content, progress, _gate, default), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap());
            await came.Task;
        }

        saving.Add(saver.SaveAsync(new PacedContent(Chunker.MaxBytes), all[3], _gate, default)); // Comes as far as it may.
        goOn.Set();
        using var end = new CancellationTokenSource();
        var checkpoints = CheckpointAsync(all, end.Token);
        await Task.WhenAll(saving).WaitAsync(Generous);

        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => checkpoints);
        Assert.All(all, progress => Assert.Equal(Chunker.MaxBytes, progress.Saved().Offset));
    }

    [Fact]
    public async Task A_file_that_grows_while_it_is_read_has_an_end()
    {
        var path = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(path, new byte[3 << 20]);
            using var file = Descriptor.OpenToRead(LinuxPath.Of(path), directory: false);
            var (content, progress) = (new FileContent(file, FileStat.Of(file)), new ContentProgress(0, []));
            await File.AppendAllTextAsync(path, "more");
            using var buffers = new ChunkBuffers(4);

            await Saver(buffers).SaveAsync(content, progress, null, default);

            Assert.Equal(3 << 20, progress.Saved().Offset);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private const ulong Polynomial = 0x3DA3358B4DC173;

    private ChunkSaver Saver(ChunkBuffers buffers) => new(_blobs, new Chunker(Polynomial), buffers, new BackupCounts(), new BackupMeter(TimeProvider.System));

    private async Task CheckpointAsync(List<ContentProgress> contents, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _gate.DueAsync(cancellationToken);
            _gate.Publish(contents.Sum(content => content.Saved().ReadBytes));
        }
    }

    /// <summary>The same byte again and again, which is never cut before the longest chunk; something happens when it is read at a place.</summary>
    private sealed class PacedContent(long length) : IContent
    {
        public long At { get; init; } = -1;

        public Action Then { get; init; } = static () => { };

        public int Read(Span<byte> buffer, long offset)
        {
            if (offset == At) Then();
            var read = (int)Math.Min(buffer.Length, length - offset);
            buffer[..read].Fill(1);
            return read;
        }

        public long ZerosAt(long offset) => 0;
    }
}
