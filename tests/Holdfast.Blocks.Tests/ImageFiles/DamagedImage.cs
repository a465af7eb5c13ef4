using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.ImageFiles;

/// <summary>What every reader of images must do with a damaged one.</summary>
internal static class DamagedImage
{
    // p1 has a cleared inode, and a link and a directory of one name. p2 has lost its start, and p3 was never formatted.
    private const string Create = """
        mkdir -p tree/home tree/twice-b outside; for n in a b c; do echo $n > tree/home/$n; done
        ln -s "$PWD/outside" tree/twice-a; echo escaped > tree/twice-b/file
        mkfs.ext4 -q -O ^metadata_csum,^dir_index -d tree p1 16M; debugfs -w -R 'clri /home/b' p1
        sed -i s/twice-b/twice-a/ p1
        truncate -s 40M disk; printf 'label: gpt\n1M,16M\n17M,8M\n25M,8M\n' | sfdisk -q disk
        dd if=p1 of=disk bs=1M seek=1 conv=notrunc status=none
        head -c 2M /dev/urandom | dd of=disk bs=1M seek=19 conv=notrunc status=none
        $1 backup --image "$PWD/disk"
        """;

    public static async Task AssertOnlyTheDamageIsLostAsync(Workspace workspace)
    {
        await workspace.ShellAsync(Create);

        var all = await workspace.TryShellAsync("$1 restore latest --inside --target all --verify");
        var archive = await workspace.TryShellAsync("$1 dump latest /p1/home --inside > home.tar");
        var listing = await workspace.TryShellAsync("$1 ls latest /p1/home --inside");
        await workspace.ShellAsync("$1 restore latest --inside --include /p1/home/a --target one");
        var excluded = await workspace.TryShellAsync("$1 restore latest --inside --exclude /home --target rest");

        all.FailedWith("The restore had 3 errors");
        excluded.FailedWith("'/home' excludes nothing");
        Assert.All(["/p1/home/b", "/p1/twice-a", "/p2"], path => Assert.Contains(path, all.Errors));
        Assert.Equal("a\nc\np1", await workspace.ShellAsync("cat all/p1/home/*; ls all; ls outside"));
        archive.FailedWith("restore.incomplete");
        Assert.Equal("a\nc", await workspace.ShellAsync("tar tf home.tar"));
        listing.FailedWith("snapshot.listing-incomplete");
        Assert.Equal("/p1/home/a\n/p1/home/c\n", listing.Output);
        Assert.Contains("'/p1/home/b' is left out", listing.Errors);
        (await workspace.TryShellAsync("$1 dump latest /p1/home/b --inside")).FailedWith("inside.unreadable");
    }
}
