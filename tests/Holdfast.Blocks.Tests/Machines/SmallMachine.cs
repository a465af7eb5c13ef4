using Holdfast.Blocks.Tests.Support;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Repository;

namespace Holdfast.Blocks.Tests.Machines;

/// <summary>A chroot with an ext4 root, a btrfs <c>/data</c> and a stand-in kernel. It borrows this machine's programs.</summary>
internal sealed class SmallMachine(Workspace space) : IDisposable
{
    private const string Setup = """
        mkdir root
        truncate -s 64M root.img
        truncate -s 128M data.img
        mkfs.ext4 -q root.img
        mkfs.btrfs -q data.img >/dev/null
        mount -o loop root.img root
        cd root
        mkdir -p boot data dev etc proc run sys tmp memory var/lib/holdfast host/usr host/program host/dotnet host/vault
        echo hidden >memory/beneath
        mount -o loop ../data.img data
        for directory in dev run memory; do mount -t tmpfs tmpfs $directory; done
        mount -t proc proc proc
        mount -t sysfs sysfs sys
        mount -o bind,ro /usr host/usr
        mount -o bind,ro "$(dirname "$1")" host/program
        mount -o bind,ro "$DOTNET_ROOT" host/dotnet
        mount -o bind ../vault host/vault
        cp -a /dev/null /dev/urandom $(findmnt -no SOURCE .) $(findmnt -no SOURCE data) dev
        ln -s host/usr usr
        for directory in bin sbin lib lib64; do ln -s usr/$directory $directory; done
        cp /etc/passwd /etc/group etc
        echo kernel >boot/vmlinuz-6.1.0-9
        echo initrd >boot/initrd.img-6.1.0-9
        printf '/dev/old / ext4 defaults 0 1\n/dev/old2 /data btrfs defaults\n/dev/old3 none swap sw\n' >etc/fstab
        echo volatile >memory/file
        echo temporary >tmp/file
        mkdir -p data/kept data/linked
        for number in $(seq 50); do echo $number >data/kept/$number; done
        echo twice >data/linked/one
        ln data/linked/one data/two
        """;

    public Workspace Space => space;

    public static async Task<SmallMachine> CreateAsync()
    {
        var machine = new SmallMachine(await Workspace.CreateAsync());
        try
        {
            await machine.ShellAsync(Setup);
            return machine;
        }
        catch
        {
            machine.Dispose();
            throw;
        }
    }

    /// <summary>Runs a script in the workspace, where the machine's files are in <c>root</c>.</summary>
    public async Task<string> ShellAsync(string script) =>
        (
            await space.RunAsync(
                "sh",
                "-ec",
                $"PATH=$PATH:/usr/sbin; cd \"$0\"\n{script}",
                space.Root,
                Workspace.Program
            )
        ).Succeeded();

    /// <summary>Runs a script in the root file system of a disk that was built from a backup.</summary>
    public Task<string> InDiskAsync(string disk, string script) =>
        ShellAsync(
            $"mkdir -p disk; mount -o ro,noload,offset=2097152 {disk} disk; trap 'cd \"$0\"; umount disk' EXIT; cd disk\n{script}"
        );

    public Task<ProcessResult> TryBackUpAsync(params string[] options) =>
        space.RunAsync(
            "chroot",
            [
                space["root"],
                "env",
                "DOTNET_ROOT=/host/dotnet",
                "XDG_CACHE_HOME=/run/cache",
                "/host/program/holdfast",
                "backup",
                "--machine",
                "--vault",
                "/host/vault",
                "--exclude",
                "/host",
                .. options,
            ]
        );

    public async Task BackUpAsync() => (await TryBackUpAsync()).Succeeded();

    public async Task<MachineSnapshot> LatestAsync(VaultRepository vault) =>
        await MachineSnapshot.OpenAsync(vault, (await space.SnapshotsAsync())[^1], default);

    public void Dispose() => space.Dispose();
}
