using System.Text.RegularExpressions;
using Holdfast.Lab.Guests;
using Holdfast.Linux.Processes;
using Xunit.Abstractions;

namespace Holdfast.Kernel.Tests.Guests;

/// <summary>A Debian node is backed up by a policy, lost, and brought back as a VM and on a blank disk.</summary>
[Slow]
[Tier(Tier.Machine), Area(Area.DisasterMachine)]
public sealed class BareMetalTests(ITestOutputHelper log) : IDisposable
{
    private const string SharedUuid = "7d6a9c1e-0000-4000-8000-000000000001";
    private const string Checksums =
        "cd /; find srv/local root/data opt usr/sbin -type f | sort | xargs sha256sum | sha256sum";

    private const string Disks = $"""
        truncate -s 4G vault.raw
        truncate -s 2G blank.raw
        truncate -s 1G small.raw
        truncate -s 2G shared.raw
        mkdir -p files/lost+found shared vault
        echo secret-of-the-vault >password
        echo orders >shared/file
        mkfs.ext4 -q -U {SharedUuid} -d shared shared.raw
        "$HOLDFAST" vault init --vault files/vault --password-file password
        mkfs.ext4 -q -d files vault.raw
        """;

    private const string Install = $$"""
        vgcreate -qq local /dev/vda2
        lvcreate -qq -y -L 128M -n data local
        mkfs.ext4 -q /dev/local/data
        mkdir -p /srv/local /srv/shared /mnt/vault /root/data /etc/holdfast
        echo '/dev/local/data /srv/local ext4 defaults 0 2' >>/etc/fstab
        mount /srv/local
        mount /dev/vdb /mnt/vault
        head -c 3M /dev/urandom >/srv/local/random
        head -c 1M /dev/urandom >/root/data/random
        echo secret-of-the-vault >/etc/holdfast/password

        systemctl enable --now holdfast
        until holdfast cluster create shop --single-node --no-management --profile wan --address 127.0.0.1; do sleep 2; done
        holdfast apply -f - <<END
        roles:
          orders:
            resources:
              data: { type: disk, device: UUID={{SharedUuid}}, target: /srv/shared }
        ---
        kind: Job
        name: machine
        run: backup
        machine: on
        schedule: on-demand
        possible-owners: [a]
        user: root
        vault: /mnt/vault/vault
        password-file: /etc/holdfast/password
        exclude: [/mnt/vault]
        END
        until test -e /srv/shared/file; do sleep 1; done
        """;

    private static readonly string Holdfast = Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") ?? "dist/holdfast";

    private readonly DirectoryInfo _work = Directory.CreateTempSubdirectory("holdfast-bare-metal-");

    [RootFact]
    public async Task A_lost_node_boots_from_its_backup_and_is_recovered_to_a_blank_disk()
    {
        await DebianGuest.CreateDiskAsync(PathOf("original.raw"), "a", Holdfast);
        await HostAsync(Disks);
        var checksums = await BackUpAsync();

        await HostAsync(
            """
            rm original.raw
            mount -o loop vault.raw vault
            trap 'umount vault' EXIT
            cp vault/media.iso .
            gunzip <vault/initrd.cgz >initrd
            if grep -q secret-of-the-vault initrd; then exit 1; fi
            rm initrd
            "$HOLDFAST" vm verify latest --disk-bus virtio --expect 'a login:' --timeout 15m --vault vault/vault --password-file password
            """
        );
        await RecoverAsync();

        await using var recovered = await GuestMachine.BootAsync([PathOf("blank.raw"), PathOf("shared.raw")]);
        Assert.Equal(checksums, await recovered.Shell.RunAsync(Checksums));
        Assert.Equal("1777\n", await recovered.Shell.RunAsync("stat -c %a /tmp"));
        Assert.Equal("/dev/mapper/local-data\n", await recovered.Shell.RunAsync("findmnt -no SOURCE /srv/local"));
        Assert.Equal(
            "orders\n",
            await recovered.Shell.RunAsync("until cat /srv/shared/file 2>/dev/null; do sleep 1; done")
        );
    }

    public void Dispose() => _work.Delete(recursive: true);

    private async Task<string> BackUpAsync()
    {
        await using var guest = await GuestMachine.BootAsync([
            PathOf("original.raw"),
            PathOf("vault.raw"),
            PathOf("shared.raw"),
        ]);
        await guest.Shell.RunAsync(Install);
        log.WriteLine(await guest.Shell.RunAsync("holdfast job run machine --wait --timeout 30m"));
        const string Vault = "--vault /mnt/vault/vault --password-file /etc/holdfast/password";
        var description = await guest.Shell.RunAsync(
            $"holdfast dump latest /.holdfast-machine/machine.json {Vault} | tr -d ' \\n'"
        );
        Assert.Matches(@"""mountPoint"":""/srv/local""[^}]*""heldBy"":""Lvm""", description);
        Assert.Contains("shareddiskorders/data", description, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "/srv/shared/file",
            await guest.Shell.RunAsync($"holdfast ls latest /srv/shared {Vault}"),
            StringComparison.Ordinal
        );
        Assert.Equal("data", (await guest.Shell.RunAsync("lvs --noheadings -o lv_name")).Trim());

        await guest.Shell.RunAsync(
            """
            systemctl stop holdfast
            cd /mnt/vault
            TMPDIR=$PWD HOLDFAST_PASSWORD=secret-of-the-vault holdfast recover media -o media.iso
            xorriso -osirrox on -indev media.iso -extract /isolinux/initrd.cgz initrd.cgz
            """
        );
        var checksums = await guest.Shell.RunAsync(Checksums);
        await guest.PowerOffAsync();
        return checksums;
    }

    private async Task RecoverAsync()
    {
        // The disks have other names than before, and the shared disk has the original's name and size.
        const string Untouched = "sha256sum shared.raw small.raw";
        var before = await HostAsync(Untouched);
        string[] disks = [PathOf("shared.raw"), PathOf("vault.raw"), PathOf("small.raw"), PathOf("blank.raw")];
        await using (var media = await GuestMachine.BootMediaAsync(PathOf("media.iso"), disks))
        {
            const string Recover =
                "DOTNET_EnableWriteXorExecute=0 HOLDFAST_PASSWORD=secret-of-the-vault "
                + "holdfast recover node a --yes --vault /vault/vault --disks";
            await media.Console.RunAsync(
                "mkdir /vault; mount /dev/vdb /vault; modprobe iscsi_tcp; iscsiadm --version; grep iqn /etc/iscsi/*"
            );
            foreach (
                var (target, reason) in new[]
                {
                    ("vda", "holds other data"),
                    ("vda --overwrite", "is the shared disk orders/data"),
                    ("vdb --overwrite", "is in use"),
                    ("vdc", "too small"),
                }
            )
            {
                var refused = await media.Console.TryRunAsync($"{Recover} /dev/{target}");
                Assert.Matches($@"(?s){Regex.Escape(reason)}.*recover\.blocked", refused.Output);
            }

            // The first run is killed while it restores the files.
            await media.Console.RunAsync(
                $"""
                {Recover} /dev/vdd >/run/first &
                until test -e /mnt/local/etc; do kill -0 $! || (cat /run/first; false); sleep 0.5; done
                kill -KILL $!
                while pidof -x rear; do sleep 1; done
                """
            );
            log.WriteLine(await media.Console.RunAsync($"{Recover} /dev/vdd"));
        }

        Assert.Equal(before, await HostAsync(Untouched));
    }

    private string PathOf(string name) => Path.Join(_work.FullName, name);

    private async Task<string> HostAsync(string script)
    {
        var environment = new Dictionary<string, string?>
        {
            ["HOLDFAST"] = Path.GetFullPath(Holdfast),
            ["PATH"] = ProcessSpec.SystemPath,
        };
        var result = await ProcessRunner.RunAsync(
            new("unshare", ["--mount", "sh", "-ec", script])
            {
                WorkingDirectory = _work.FullName,
                Environment = environment,
            },
            default
        );
        Assert.True(result.ExitCode == 0, $"{script}\n{result}");
        return result.Output;
    }
}
