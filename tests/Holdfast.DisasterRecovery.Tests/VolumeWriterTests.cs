using System.Security.Cryptography;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Model.Retention;
using Holdfast.Protection.Images;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.DisasterRecovery;
using Holdfast.Workers.Vaults;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>The phases of a write-back, with a real vault and an image file as the disk.</summary>
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class VolumeWriterTests : IAsyncLifetime
{
    private const int DiskBytes = 4 << 20;

    private readonly byte[] _original = RandomNumberGenerator.GetBytes(DiskBytes);
    private ScratchVault _scratch = null!;

    private string Disk => _scratch["disk"];

    public async Task InitializeAsync()
    {
        _scratch = await ScratchVault.MakeAsync();
        Array.Clear(_original, 0, 1 << 20);
        await File.WriteAllBytesAsync(Disk, _original);
    }

    public Task DisposeAsync()
    {
        _scratch.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task The_check_finds_a_flipped_bit_that_the_index_cannot_show()
    {
        var request = await BackUpAsync(100_000);
        Assert.NotEmpty((await RunAsync(WriteBackPhase.Check, request)).FormatArguments!);
        var pack = new DirectoryInfo(Path.Join(_scratch.Vault, "data"))
            .GetFiles("*", SearchOption.AllDirectories)
            .MaxBy(file => file.Length)!;
        var content = await File.ReadAllBytesAsync(pack.FullName);
        content[50_000] ^= 1;
        pack.Delete();
        await File.WriteAllBytesAsync(pack.FullName, content);

        await RefusedAsync("cannot be read", request);
    }

    [Fact]
    public async Task The_check_refuses_files_that_fit_the_disk_but_not_its_file_system() =>
        await RefusedAsync("do not fit", await BackUpAsync(DiskBytes - 100_000));

    [Fact]
    public async Task The_check_refuses_what_mkfs_would_refuse()
    {
        var request = await BackUpAsync(1);

        await RefusedAsync("mkfs.ext4 failed", request with { Order = request.Order with { Uuid = "invalid" } });
    }

    [Fact]
    public async Task The_files_of_a_nested_disk_are_left_to_that_disk()
    {
        await File.WriteAllBytesAsync(_scratch.Write("data/wal/log", ""), RandomNumberGenerator.GetBytes(DiskBytes));
        _scratch.Write("data/file", "content");
        _scratch.Restic("backup", _scratch["data"], "--exclude=hf:volume=db%2Fwal");
        var request = RequestFor((await SnapshotsAsync())[0]) with
        {
            RoleDisks = new Dictionary<string, string>
            {
                ["db/data"] = _scratch["data"],
                ["db/wal"] = _scratch["data/wal"],
            },
        };

        await RunAsync(WriteBackPhase.Check, request);
        await RunAsync(WriteBackPhase.Files, request);

        Assert.Equal("content", await File.ReadAllTextAsync(_scratch["mount/data/file"]));
        Assert.Empty(Directory.GetFileSystemEntries(_scratch["mount/data/wal"]));
    }

    [Fact]
    public async Task A_safety_copy_brings_back_every_byte_and_is_no_part_of_any_chain()
    {
        var request = await BackUpAsync(1000);
        var saved = (await RunAsync(WriteBackPhase.Save, request)).SafetyCopy!;
        Assert.Equal(0, (await _scratch.RunAsync("backup", "--image", Disk)).Exit);
        var second = (await RunAsync(WriteBackPhase.Save, request with { EarlierSafetyCopy = saved })).SafetyCopy;
        await RunAsync(WriteBackPhase.Format, request);

        await RunAsync(
            WriteBackPhase.Image,
            request with
            {
                Order = request.Order with { Snapshot = saved, FileSystem = null },
            }
        );

        Assert.Equal(_original, await File.ReadAllBytesAsync(Disk));
        var all = await SnapshotsAsync();
        var (copy, image) = (all.Single(one => one.Id == saved), all[^1]);
        Assert.True(SafetyCopies.IsOf(copy, "db/data") && copy.HasTag(SafetyCopies.NoFileSystemTag));
        Assert.Equal(copy.Time, all.Single(one => one.Id == second).Time);
        Assert.Null(image.Parent);
        Snapshot[] withNewerCopy = [all[0], copy];
        Assert.Same(all[0], new SnapshotChoice("latest", "").Find(withNewerCopy, SnapshotFilter.All));
        Assert.All(
            KeepPlanner.Decide([.. withNewerCopy.Select(SnapshotPoints.ToPoint)], new() { Last = 1 }, image.Time),
            decision => Assert.True(decision.Keep)
        );
    }

    [Fact]
    public void A_sector_that_cannot_be_read_counts_as_different()
    {
        var buffer = new byte[4096];
        using var target = new UnreadableAsDifferent(new UnreadableDisk());

        target.Read(0, buffer);

        Assert.Contains(buffer, value => value != 0);
    }

    private async Task RefusedAsync(string reason, WriteBackRequest request)
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() => RunAsync(WriteBackPhase.Check, request));
        Assert.Contains(reason, error.Message);
        Assert.Equal(_original, await File.ReadAllBytesAsync(Disk));
    }

    private async Task<WriteBackRequest> BackUpAsync(int bytes)
    {
        await File.WriteAllBytesAsync(_scratch.Write("data/file", ""), RandomNumberGenerator.GetBytes(bytes));
        Assert.Equal(0, (await _scratch.RunAsync("backup", _scratch["data"])).Exit);
        return RequestFor((await SnapshotsAsync())[0]);
    }

    private WriteBackRequest RequestFor(Snapshot snapshot) =>
        new(
            new WriteBackOrder("data", _scratch.Vault, "", snapshot.Id, _scratch["data"], Disk, DiskBytes)
            {
                FileSystem = "ext4",
            },
            _scratch["mount"]
        )
        {
            Role = "db",
        };

    private Task<WriteBackResult> RunAsync(WriteBackPhase phase, WriteBackRequest request) =>
        VolumeWriter.RunAsync(phase, request, OpenAsync, _ => { }, TimeProvider.System, default);

    private async Task<IReadOnlyList<Snapshot>> SnapshotsAsync()
    {
        await using var vault = await OpenAsync();
        return await vault.SnapshotsAsync(default);
    }

    private async Task<OpenedVault> OpenAsync()
    {
        using var password = new VaultPassword("secret");
        var backend = new DirectoryBackend(_scratch.Vault);
        return new(
            backend,
            await VaultRepository.OpenAsync(backend, password, default),
            Assert.Fail,
            TimeProvider.System
        );
    }

    private sealed class UnreadableDisk : IImageTarget
    {
        public bool IsEmpty => false;

        public void Read(long offset, Span<byte> buffer) => throw new IOException("Input/output error");

        public void Write(long offset, ReadOnlySpan<byte> content) => throw new NotSupportedException();

        public void Clear(long offset, long length) => throw new NotSupportedException();

        public void Flush() => throw new NotSupportedException();

        public void Dispose() { }
    }
}
