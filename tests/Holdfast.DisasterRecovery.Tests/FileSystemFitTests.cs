using System.Globalization;
using Holdfast.Cluster.Roles;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class FileSystemFitTests
{
    private const long MiB = 1 << 20;

    private static readonly Node File = new() { Name = "file", Type = NodeType.File };

    private static readonly Dictionary<string, (Node Node, FileSystemTarget Target)> Refused = new()
    {
        ["size in bytes"] = (File with { Size = 3UL << 40 }, new("ext3", 1024 * MiB)),
        ["symbolic link"] = (
            File with
            {
                Type = NodeType.SymbolicLink,
                LinkTarget = new('x', 2000),
            },
            new("xfs", 1024 * MiB)
        ),
        ["hard links"] = (File with { Links = 70_000 }, new("ext4", 1024 * MiB)),
        ["name's length"] = (File with { Name = new('ä', 200) }, new("ext4", 1024 * MiB)),
        ["size of a file's extended"] = (WithAttribute("user.a", 5000), new("ext3", 1024 * MiB)),
        ["attribute's size"] = (WithAttribute("user.a", 20_000), new("btrfs", 1024 * MiB)),
        ["namespace 'btrfs'"] = (WithAttribute("btrfs.compression", 4), new("xfs", 1024 * MiB)),
        ["noacl"] = (WithAttribute("system.posix_acl_access", 44), new("btrfs", 1024 * MiB, null, "noatime,noacl")),
    };

    public static TheoryData<string> Limits => [.. Refused.Keys];

    [Theory]
    [MemberData(nameof(Limits))]
    public void A_feature_that_the_file_system_lacks_is_named(string limit) =>
        Assert.Contains(
            limit,
            Assert.Single(FileSystemFit.Of(Files(Refused[limit].Node, 1, 0), Refused[limit].Target).Problems)
        );

    [Theory]
    [InlineData("ext4", 300_000, 0)]
    [InlineData("ext4", 60_000, 1025)]
    [InlineData("xfs", 20_000, 1)]
    public void Small_files_count_with_their_inodes_and_whole_blocks(string type, int count, int bytes) =>
        Assert.Contains(
            "too small",
            Assert.Single(FileSystemFit.Of(Files(File, count, bytes), new(type, 100 * MiB)).Problems)
        );

    [Fact]
    public void The_file_system_is_tuned_only_where_the_defaults_would_not_do()
    {
        Assert.Equal("-b 4096 -N 65536 -I 256", Arguments(Files(File, 10, 100), "ext4"));
        Assert.StartsWith("-b 1024 ", Arguments(Files(File, 300_000, 100), "ext4"));
        Assert.EndsWith("-O ea_inode", Arguments(Files(WithAttribute("user.a", 5000), 1, 0), "ext4"));
        Assert.Equal("", Arguments(Files(File, 10, 100), "xfs"));
        Assert.Equal("-i maxpct=29", Arguments(Files(File, 300_000, 0), "xfs"));

        static string Arguments(FileDemand files, string type)
        {
            var fit = FileSystemFit.Of(files, new(type, 1024 * MiB));
            Assert.True(fit.IsCertain, fit.Doubt);
            return string.Join(' ', fit.Arguments);
        }
    }

    [Theory]
    [Tier(Tier.Integration)]
    [InlineData("ext4", 16, 5000)]
    [InlineData("ext4", 641, 10)]
    [InlineData("ext4", 5000, 1_000_000)]
    [InlineData("ext3", 100, 10)]
    [InlineData("ext2", 33, 20_000)]
    public async Task The_real_mkfs_leaves_the_estimated_space_and_enough_inodes(string type, long size, int files)
    {
        using var directory = new TempDirectory();
        var order = new WriteBackOrder("disk", "", "", "", "/srv", directory["disk"], size * MiB) { FileSystem = type };
        await using (var disk = System.IO.File.Create(order.Device))
            disk.SetLength(order.DeviceBytes);
        var fit = FileSystemFit.Of(Files(File, files, 0), new(type, order.DeviceBytes));

        await FileSystems.CreateAsync(order, fit.Arguments, new(), null, default);

        var header = (await TestProcess.RunAsync("/usr/sbin/dumpe2fs", "-h", order.Device)).Output.Split('\n');
        var kernelReserve = type == "ext4" ? Math.Min(Field("Block count") / 50, 4096) : 0;
        Assert.InRange((Field("Free blocks") - kernelReserve) * Field("Block size"), fit.Free.Least, fit.Free.Most);
        Assert.True(Field("Free inodes") >= files);

        long Field(string name) =>
            long.Parse(
                header.Single(line => line.StartsWith($"{name}:", StringComparison.Ordinal)).Split(':')[1],
                CultureInfo.InvariantCulture
            );
    }

    private static Node WithAttribute(string name, int bytes) =>
        File with
        {
            ExtendedAttributes = [new(name, new byte[bytes])],
        };

    private static FileDemand Files(Node node, int count, long bytes)
    {
        var files = new FileDemand();
        files.AddDirectory([node]);
        for (var index = 0; index < count; index++)
            files.AddInode(node, Estimate.Exactly(bytes), bytes);
        return files;
    }
}
