using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;

namespace Holdfast.Protection.Tests.Images;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ImageRestoreTests : IDisposable
{
    private readonly MemoryBlobs _vault = new();
    private readonly TempDirectory _folder = new("holdfast-restore-");
    private readonly byte[] _content = ImageBackupTests.Content(seed: 20, (9 << 20) + 4321);

    private string Target => Path.Combine(_folder.Path, "disk.img");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_new_file_gets_the_image_and_keeps_its_holes()
    {
        _content.AsSpan(2 << 20, 4 << 20).Clear();
        var image = await BackUpAsync();

        var result = await RestoreAsync(image);

        Assert.Equal(_content, File.ReadAllBytes(Target));
        Assert.Equal(0, result.ClearedBytes);
        using var restored = VolumeSource.Open(Target);
        Assert.False(restored.Data.Overlaps(new(3 << 20, 2 << 20)));
    }

    [Fact]
    public async Task Holes_are_read_only_where_the_target_has_data_or_was_truncated()
    {
        _content.AsSpan(1 << 20).Clear();
        var image = await BackUpAsync();
        await RestoreAsync(image);
        using var target = new CountingTarget(VolumeTarget.Open(Target, image.Layout.Length));
        var restore = new ImageRestore(image, _vault, workers: 1);

        Assert.Equal(_content.Length, (await restore.RunAsync(target, null, default)).KeptBytes);
        await restore.VerifyAsync(target, default);
        Assert.InRange(target.ReadBytes, 1, 2 * ImageLayout.LargestBlob);

        target.Write(8 << 20, "oops"u8);
        Assert.Equal("restore.differs", await VerifyAsync());
        TestProcess.Run("truncate", "--size=6M", Target).Succeeded();
        Assert.Equal("volume.unreadable", await VerifyAsync());

        async Task<string> VerifyAsync() =>
            (await Assert.ThrowsAsync<HoldfastException>(() => restore.VerifyAsync(target, default))).Code;
    }

    [Fact]
    public async Task Only_what_differs_is_written()
    {
        var image = await BackUpAsync();
        var there = _content.ToArray();
        there[5_000_000] ^= 1;
        File.WriteAllBytes(Target, there);

        var result = await RestoreAsync(image);

        Assert.Equal(_content, File.ReadAllBytes(Target));
        Assert.Equal(64 << 10, result.WrittenBytes + result.ClearedBytes);
    }

    [Fact]
    public async Task What_the_target_has_too_much_is_cleared_and_cut_off()
    {
        var image = await BackUpAsync();
        var there = new byte[12 << 20];
        Array.Fill(there, (byte)7);
        File.WriteAllBytes(Target, there);

        await RestoreAsync(image);

        Assert.Equal(_content, File.ReadAllBytes(Target));
    }

    [Fact]
    public async Task A_target_that_differs_afterwards_is_found_out()
    {
        var image = await BackUpAsync();
        await RestoreAsync(image);
        using (var file = File.OpenWrite(Target))
        {
            file.Position = 5_000_000;
            file.Write("oops"u8);
        }

        using var target = VolumeTarget.Open(Target, image.Layout.Length);
        var error = await Assert.ThrowsAsync<HoldfastException>(() => new ImageRestore(image, _vault).VerifyAsync(target, default));

        Assert.Equal("restore.differs", error.Code);
    }

    /// <summary>The next backup of the chain would open that file as root, and remove it.</summary>
    [Theory]
    [InlineData("/etc/passwd")]
    [InlineData("../disk.img")]
    [InlineData("disk.img")]
    [InlineData(".holdfast.a/../../b.c.d")]
    [InlineData(".holdfast.a.b.c/../../d")]
    [InlineData(".holdfast.a.b.c\n")]
    public async Task An_image_that_names_a_file_of_somebody_else_as_its_kept_state_is_refused(string name)
    {
        var result = await new ImageBackup(_vault, _vault, new()).RunAsync(new() { Source = new MemoryVolume(_content), State = new(name, 1, 1) }, default);

        Assert.Equal("image.damaged", (await Assert.ThrowsAsync<HoldfastException>(() => StoredImage.OpenAsync(_vault, result.Tree, default))).Code);
    }

    private async Task<ImageRestoreResult> RestoreAsync(StoredImage image)
    {
        using var target = VolumeTarget.Open(Target, image.Layout.Length);
        var restore = new ImageRestore(image, _vault);
        var result = await restore.RunAsync(target, progress: null, default);
        await restore.VerifyAsync(target, default);
        return result;
    }

    private async Task<StoredImage> BackUpAsync()
    {
        var result = await new ImageBackup(_vault, _vault, new()).RunAsync(new() { Source = new MemoryVolume(_content) }, default);
        return await StoredImage.OpenAsync(_vault, result.Tree, default);
    }

    private sealed class CountingTarget(VolumeTarget file) : IImageTarget
    {
        public long ReadBytes { get; private set; }

        public bool IsEmpty => file.IsEmpty;

        public RangeSet? FindData() => file.FindData();

        public void Read(long offset, Span<byte> buffer)
        {
            ReadBytes += buffer.Length;
            file.Read(offset, buffer);
        }

        public void Write(long offset, ReadOnlySpan<byte> content) => file.Write(offset, content);

        public void Clear(long offset, long length) => file.Clear(offset, length);

        public void Flush() => file.Flush();

        public void Dispose() => file.Dispose();
    }
}
