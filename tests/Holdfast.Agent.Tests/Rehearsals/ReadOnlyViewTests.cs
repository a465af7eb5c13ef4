using Holdfast.Agent.Rehearsals;
using Holdfast.Agent.Tests.Resources;

namespace Holdfast.Agent.Tests.Rehearsals;

/// <summary>With a real ext4 file system; needs root.</summary>
[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class ReadOnlyViewTests
{
    [RootFact]
    public async Task What_its_owner_holds_still_is_read_through_it_and_does_not_change_by_a_bit()
    {
        await using var disk = await DiskImage.CreateAsync();
        var copy = Path.Combine(disk.Folder, "copy.img");
        // With a file that was deleted while it is open: a mount for reading would delete it for good, and write that to the disk.
        await DiskImage.RequireAsync("sh", "-ec", """
            mkdir "$2"; mount "$1" "$2"; echo kept >"$2/kept"
            exec 7>"$2/open"; head -c 100000 /dev/zero >&7; rm "$2/open"
            fsfreeze --freeze "$2"; cp "$3" "$4"; fsfreeze --unfreeze "$2"
            exec 7>&-; umount "$2"
            """, "sh", disk.Device, disk.Target, disk.Image, copy);
        var other = (await DiskImage.RequireAsync("losetup", "--find", "--show", copy)).Trim(); // The disk, as another machine has it.
        try
        {
            var before = await DiskImage.RequireAsync("sha256sum", copy);

            Assert.False(ExtJournal.NeedsReplay(other));
            using (var view = ReadOnlyView.Open(other, Path.Combine(disk.Folder, "view")))
                await DiskImage.RequireAsync("mount", "-o", "ro,noload", view.Path, disk.Target);
            Assert.Equal("kept\n", await File.ReadAllTextAsync(Path.Combine(disk.Target, "kept")));
            await DiskImage.RequireAsync("umount", disk.Target);

            Assert.Equal(before, await DiskImage.RequireAsync("sha256sum", copy));
            Assert.DoesNotContain("holdfast-rehearsal", await DiskImage.RequireAsync("losetup", "--list"), StringComparison.Ordinal); // It went with its last user.
        }
        finally
        {
            await DiskImage.RequireAsync("losetup", "--detach", other);
        }
    }
}
