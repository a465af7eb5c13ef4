using System.Diagnostics;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.State;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Tests.Disks;

/// <summary>A vault with one sparse image, and a directory for its overlay.</summary>
internal sealed class DiskWorld : IAsyncDisposable
{
    public const int MiB = 1 << 20;

    private DiskWorld(Workspace space, VaultRepository vault, Snapshot snapshot, byte[] content) =>
        (Space, Vault, Snapshot, Content) = (space, vault, snapshot, content);

    public Workspace Space { get; }

    public VaultRepository Vault { get; }

    public Snapshot Snapshot { get; }

    /// <summary>Gets what the disk should hold: the image, and then what <see cref="WriteAsync"/> wrote.</summary>
    public byte[] Content { get; }

    public ProblemLog Problems { get; } = new(TimeProvider.System, _ => { });

    public string Overlays => Space["over,lays: " + new string('x', 120)];

    public static async Task<DiskWorld> CreateAsync(int length = 8 * MiB)
    {
        var space = await Workspace.CreateAsync();
        var content = new byte[length];
        new Random(1).NextBytes(content.AsSpan(0, MiB));
        new Random(2).NextBytes(content.AsSpan(length - 1000));
        await File.WriteAllBytesAsync(space["image"], content);
        var vault = await space.OpenVaultAsync();
        var request = new VolumeSnapshotRequest
        {
            Path = space["image"],
            Host = "web",
            Tags = ["nightly"],
        };
        var (snapshot, _) = await new VolumeSnapshotBackup(vault, TimeProvider.System).RunAsync(request, default);
        var world = new DiskWorld(space, vault, snapshot, content);
        Directory.CreateDirectory(world.Overlays);
        return world;
    }

    public static async Task<byte[]> ReadAllAsync(IBlockDevice disk)
    {
        var content = new byte[disk.Length];
        await disk.ReadAsync(0, content, default);
        return content;
    }

    public static async Task FailsAsync(string code, Func<Task> action) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(action)).Code);

    public static Task KillDaemonAsync(OverlayDisk disk)
    {
        using var daemon = Process.GetProcessById(disk.DaemonId);
        daemon.Kill();
        return disk.Failure.WaitAsync(Wait.Limit);
    }

    public Task<OverlayDisk> OpenAsync() =>
        OverlayDisk.OpenAsync(Vault, Snapshot, new(Overlays, 0), Problems, TimeProvider.System, default);

    public async Task WriteAsync(IBlockDevice disk, int offset, int length, byte value)
    {
        Content.AsSpan(offset, length).Fill(value);
        await disk.WriteAsync(offset, Content.AsMemory(offset, length), default);
    }

    /// <summary>Writes at seeded random offsets, one request at a time.</summary>
    public async Task WriteUntilAsync(IBlockDevice disk, CancellationToken stop)
    {
        var random = new Random(3);
        while (!stop.IsCancellationRequested)
            await WriteAsync(disk, random.Next((Content.Length / 512) - 8) * 512, 4096, (byte)random.Next());
    }

    public async Task AssertContentAsync(IBlockDevice disk) => AssertContent(await ReadAllAsync(disk));

    public void AssertContent(ReadOnlySpan<byte> actual)
    {
        Assert.Equal(Content.Length, actual.Length);
        Assert.Equal(Content.Length, actual.CommonPrefixLength(Content));
    }

    /// <summary>Damages one blob of the image's first mebibyte.</summary>
    public void DamagePack()
    {
        var pack = new DirectoryInfo(Path.Join(Space.Vault, "data"))
            .GetFiles("*", SearchOption.AllDirectories)
            .MaxBy(file => file.Length)!;
        pack.IsReadOnly = false;
        using var stream = pack.OpenWrite();

        // The blobs are in any order, and the short one at the image's end cannot reach this position.
        stream.Position = 32 << 10;
        stream.Write(new byte[100]);
    }

    public async ValueTask DisposeAsync()
    {
        await Vault.DisposeAsync();
        Space.Dispose();
    }
}
