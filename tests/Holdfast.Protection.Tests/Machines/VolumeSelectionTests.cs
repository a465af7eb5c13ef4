using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Inventory;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Tests.Machines;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VolumeSelectionTests
{
    private static readonly BlockDevice[] Devices =
    [
        Device("sda1"),
        Device("sda2"),
        Device("sdb") with
        {
            Uuid = "ABC",
        },
        Device("sdc") with
        {
            Wwn = "0x5",
        },
        Device("sdc1") with
        {
            Uuid = "def",
            Parents = ["sdc"],
        },
        Device("sdd"),
        Device("sde") with
        {
            Transport = "iscsi",
        },
        Device("sde1") with
        {
            Parents = ["sde"],
        },
        Device("sdf"),
        Device("sdg"),
        Device("loop0") with
        {
            Type = "loop",
        },
    ];

    private static readonly VolumeSelection Selection = new(
        Devices,
        [
            new("db/disk", "/db", "UUID=abc"),
            new("web/disk", "/web", "/dev/by-id/web"),
            new("mail/disk", "/mail/", "/gone"),
        ],
        new SourceFilter { Excludes = new(["/scratch"]) },
        path => path == "/dev/by-id/web" ? "/dev/sdc1" : path
    );

    [Theory]
    [InlineData("/proc/7/fd/1/./var/file", "/var/file")]
    [InlineData("/proc/7/fd/12/file", "/srv/file")]
    [InlineData("/proc/7/fd/123/file", "/proc/7/fd/123/file")]
    public void An_issue_names_the_path_on_the_machine(string read, string expected) =>
        Assert.Equal(
            expected,
            HeldSources.OwnPathOf(
                read,
                [new("/srv") { ReadFrom = "/proc/7/fd/12" }, new("/") { ReadFrom = "/proc/7/fd/1/." }]
            )
        );

    [Fact]
    public void Only_the_machines_own_file_systems_are_selected()
    {
        var (volumes, excluded) = Selection.Select([
            Mount("/b", "/dev/sda2") with
            {
                Root = "/@home/user",
                Options = ["subvol=/@home"],
            },
            Mount("/", "/dev/sda1"),
            Mount("/home", "/dev/sda2") with
            {
                Root = "/@home",
                Options = ["subvol=/@home"],
            },
            Mount("/var", "/dev/sda2") with
            {
                Root = "/@var",
                Options = ["subvol=/@var"],
            },
            Mount("/by-hand", "/dev/sdb"),
            Mount("/elsewhere", "/dev/sdc1"),
            Mount("/mail", "/dev/sdd"),
            Mount("/lun", "/dev/sde1"),
            Mount("/scratch", "/dev/sdf"),
            Mount("/tmp/build/x", "/dev/sdg"),
            Mount("/snap", "/dev/loop0"),
            Mount("/nfs", "host:/x") with
            {
                FileSystem = "nfs4",
            },
            Mount("/tank", "tank") with
            {
                FileSystem = "zfs",
            },
        ]);

        Assert.Equal(["/", "/home", "/tank", "/var"], volumes.Select(volume => volume.MountPoint));
        Assert.Equal(
            [
                "/b: also mounted at /home",
                "/by-hand: shared disk db/disk",
                "/elsewhere: shared disk web/disk",
                "/lun: iSCSI disk",
                "/mail: shared disk mail/disk",
                "/nfs: nfs4 is not on a local disk",
                "/scratch: excluded by a pattern",
                "/snap: loop device",
                "/tmp/build/x: temporary mount",
            ],
            excluded.Select(mount => $"{mount.MountPoint}: {mount.Reason}")
        );
    }

    [Fact]
    public void Shared_disks_are_identified_without_being_mounted() =>
        Assert.Equal(
            ["ABC abc", "def 0x5", ""],
            Selection.IdentifyShared().Select(disk => string.Join(' ', disk.Identifiers))
        );

    [Fact]
    public void A_shared_logical_volume_is_also_identified_by_its_physical_volume()
    {
        BlockDevice[] devices =
        [
            Device("vdb") with
            {
                Uuid = "pv",
            },
            Device("dm-0") with
            {
                Uuid = "fs",
                Parents = ["vdb"],
            },
        ];

        var shared = new VolumeSelection(devices, [new("db/disk", "/db", "UUID=fs")], new(), path =>
            path
        ).IdentifyShared();

        Assert.Equal(["fs", "pv"], Assert.Single(shared).Identifiers);
    }

    [Fact]
    public void A_root_that_is_on_no_disk_is_refused() =>
        Assert.Equal(
            "machine.no-root",
            Assert.Throws<HoldfastException>(() => Selection.Select([Mount("/", "overlay")])).Code
        );

    private static BlockDevice Device(string name) =>
        new()
        {
            KernelName = name,
            Path = $"/dev/{name}",
            Type = "disk",
        };

    private static MountedFileSystem Mount(string target, string source) =>
        new()
        {
            Target = target,
            Source = source,
            FileSystem = "ext4",
        };
}
