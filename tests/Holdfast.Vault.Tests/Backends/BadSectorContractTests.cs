using System.Net;
using Holdfast.Protection.Tests.Machines;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Serving;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>What every back end promises for a real I/O error, which a wrong checksum on btrfs gives.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class BadSectorContractTests
{
    private const int Length = 1 << 20;
    private const int BadOffset = Length / 2;

    [RootTheory]
    [InlineData("directory")]
    [InlineData("rest")]
    [InlineData("sftp")]
    [InlineData("rclone")]
    public async Task A_file_that_cannot_be_read_is_damaged_and_the_rest_answers(string scheme)
    {
        using var disk = LoopVolume.Btrfs();
        var (bad, good) = (
            BackendContract.Make(VaultFileKind.Pack, Length),
            BackendContract.Make(VaultFileKind.Pack, Length)
        );
        await using (var directory = new DirectoryBackend($"{disk.Mount}/vault"))
        {
            await directory.CreateAsync(default);
            await directory.SaveAsync(VaultFile.Config, new byte[10], default);
            await directory.SaveAsync(bad.File, bad.Content, default);
            await directory.SaveAsync(good.File, good.Content, default);
        }

        FlipBit(disk, bad.Content.AsSpan(BadOffset, 32));
        using var program = new ProgramVault(scheme);
        Directory.CreateSymbolicLink(program.Root, $"{disk.Mount}/vault");
        await using var server = await VaultServer.StartAsync(
            new() { Listen = [new(IPAddress.Loopback, 0)], DataDirectory = disk.Mount },
            default
        );
        await using var backend = scheme switch
        {
            "directory" => VaultBackends.Open(VaultUrl.Parse($"{disk.Mount}/vault")),
            "rest" => VaultBackends.Open(VaultUrl.Parse($"rest:{server.Addresses[0]}vault/")),
            _ => program.Open(options: new()),
        };

        Assert.Equal("vault.damaged", await CodeOfAsync(backend.LoadAsync(bad.File, default)));
        Assert.Equal("vault.damaged", await CodeOfAsync(backend.ReadAsync(bad.File, BadOffset, new byte[32], default)));
        Assert.Equal(good.Content, await backend.LoadAsync(good.File, default));
        var start = new byte[32];
        await backend.ReadAsync(bad.File, 0, start, default);
        Assert.Equal(bad.Content[..32], start);
    }

    private static async Task<string> CodeOfAsync(Task failing) =>
        (await Assert.ThrowsAsync<HoldfastException>(() => failing)).Code;

    private static void FlipBit(LoopVolume disk, ReadOnlySpan<byte> content)
    {
        disk.Unmount();
        var offset = File.ReadAllBytes(disk.Image).AsSpan().IndexOf(content);
        using (var image = File.OpenHandle(disk.Image, access: FileAccess.Write))
            RandomAccess.Write(image, [(byte)(content[0] ^ 1)], offset);
        LoopVolume.Run("mount", "-o", "loop", disk.Image, disk.Mount);
    }
}
