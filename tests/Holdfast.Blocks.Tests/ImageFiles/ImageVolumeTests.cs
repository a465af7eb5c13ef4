using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.ImageFiles;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class ImageVolumeTests
{
    private const string Unknown = "no known file system";
    private const string Gpt = "printf 'label: gpt\\n2048,2048\\n6144,4096\\n' | sfdisk -q disk; ";
    private const string Logical = "printf '2048,2048\\n4096,,E\\n6144,2048\\n10240,2048\\n' | sfdisk -q disk; ";

    [Theory]
    [InlineData("true", $" 0 8192 {Unknown}")]
    [InlineData("mkfs.ext4 -q disk", " 0 8192 ext4")]
    [InlineData("mkfs.fat disk", " 0 8192 FAT")]
    [InlineData("mkswap disk", " 0 8192 swap space")]
    [InlineData("put 0 LUKS", " 0 8192 a LUKS encrypted volume")]
    [InlineData("mkfs.ext4 -q disk; put 1252 '\\1'", " 0 8192 ext4 with an external journal")]
    [InlineData(Gpt + "put 1049088 LABELONE", $"p1 1024 1024 an LVM physical volume|p2 3072 2048 {Unknown}")]
    [InlineData(Gpt + "put 512 damaged", $"p1 1024 1024 {Unknown}|p2 3072 2048 {Unknown}")]
    [InlineData(Gpt + "truncate -s 4M disk", $"p1 1024 1024 {Unknown}|p2 3072 2048 data beyond the end of the image")]
    [InlineData(Logical + "put 5242880 XFSB", $"p1 1024 1024 {Unknown}|p5 3072 1024 {Unknown}|p6 5120 1024 xfs")]
    public async Task Partitions_and_their_content_are_recognised(string script, string expected)
    {
        var volumes = await FindAsync(await CreateAsync(script));

        Assert.Equal(
            expected,
            string.Join('|', volumes.Select(one => $"{one.Name} {one.Offset >> 10} {one.Length >> 10} {one.Content}"))
        );
    }

    [Theory]
    [InlineData(Gpt + "put 1048576 XFSB")]
    [InlineData(Logical + "put 3145728 XFSB")]
    public async Task A_corrupt_table_never_yields_a_file_system_outside_the_image(string script)
    {
        var (disk, random) = (await CreateAsync(script), new Random(1));
        (int Start, int Length)[] tables = [(446, 66), (584, 16), (1056, 16), ((4096 * 512) + 446, 32)];
        for (var round = 0; round < 500; round++)
        {
            var (start, length) = tables[random.Next(tables.Length)];
            var saved = disk[start..(start + length)];
            for (var i = 0; i < 3; i++)
                disk[start + random.Next(length)] = (byte)(random.Next(3) == 0 ? 0xFF : random.Next(256));

            var supported = (await FindAsync(disk)).Where(one => one.IsSupported);

            Assert.All(supported, one => Assert.InRange(one.Length, 1, disk.Length - one.Offset));
            saved.CopyTo(disk, start);
        }
    }

    private static async Task<byte[]> CreateAsync(string script)
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.ShellAsync(
            """
            PATH=$PATH:/usr/sbin; truncate -s 8M disk
            put() { printf "$2" | dd of=disk bs=1 seek=$1 conv=notrunc; }

            """ + script
        );
        return await File.ReadAllBytesAsync(workspace["disk"]);
    }

    private static Task<List<ImageVolume>> FindAsync(byte[] disk) =>
        ImageVolume.FindAsync(
            (offset, length) =>
            {
                var (bytes, rest) = (new byte[length], disk.AsMemory((int)Math.Min(offset, disk.Length)));
                rest[..Math.Min(length, rest.Length)].CopyTo(bytes);
                return Task.FromResult(bytes);
            },
            disk.Length
        );
}
