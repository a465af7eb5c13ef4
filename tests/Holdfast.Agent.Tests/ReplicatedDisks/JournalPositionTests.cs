using Holdfast.Agent.Resources.Drbd.Evidence;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

/// <summary>The kernel writes real journals, and they are read from the image below the mounted file system.</summary>
[Tier(Tier.Integration), Area(Area.ReplicatedDisks)]
public sealed class JournalPositionTests
{
    // Each round mounts the image in its own namespace. Together they go round the smallest ext4 journal several times.
    private const string Write = """
        mount -o loop "$1" "$2"
        perl -MIO::Handle -e 'open F, ">>", shift or die; for (1..shift) { syswrite F, "x" x 5000; F->sync }' \
          "$2/file" "$3"
        cp --sparse=always "$1" "$1.crashed"
        umount "$2"
        """;

    [RootTheory]
    [InlineData("32M", "mkfs.ext4 -q -b 4096")]
    [InlineData("32M", "mkfs.ext4 -q -b 1024")]
    [InlineData("8G", "mkfs.ext4 -q -J size=1024 -E lazy_journal_init=1")]
    [InlineData("320M", "mkfs.xfs -q")]
    [InlineData("320M", "mkfs.xfs -q -s size=4096")]
    public void The_position_grows_with_each_commit_and_across_mounts(string size, string mkfs)
    {
        using var directory = new TempDirectory();
        var (image, target) = (directory["image"], Directory.CreateDirectory(directory["mount"]).FullName);
        TestProcess.Run("sh", "-ec", $"PATH=$PATH:/sbin; truncate -s {size} $0; {mkfs} $0", image).Succeeded();
        var (uuid, previous) = CopyReader.ReadFileSystem(image);

        foreach (var commits in (int[])[12, 400, 150, 12])
        {
            TestProcess.Run("unshare", "--mount", "sh", "-ec", Write, "sh", image, target, $"{commits}").Succeeded();
            var (crashed, clean) = (CopyReader.ReadFileSystem(image + ".crashed"), CopyReader.ReadFileSystem(image));

            Assert.Equal(uuid, crashed.Uuid);
            Assert.True(previous!.IsBefore(crashed.Journal), $"{previous} is not before {crashed.Journal}");
            Assert.InRange(crashed.Journal!.Head!.Value, previous.Head!.Value + commits, clean.Journal!.Head!.Value);
            Assert.True(crashed.Journal.Settled < crashed.Journal.Head);
            previous = clean.Journal;
        }
    }
}
