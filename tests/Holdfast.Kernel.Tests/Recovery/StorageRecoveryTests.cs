using System.Text.Json;
using Holdfast.Kernel.Tests.Disks;
using Holdfast.Kernel.Tests.Machine;

namespace Holdfast.Kernel.Tests.Recovery;

/// <summary>
/// Role db has a device path and an image snapshot. Role files has an iSCSI URL and a file snapshot. See site.sh.
/// </summary>
[Collection(OwnMachineGroup.Name)]
[Tier(Tier.Machine), Area(Area.DisasterStorage)]
public sealed class StorageRecoveryTests : IAsyncLifetime
{
    // While $site/writing exists, it adds files and notes the checksum of each that is on the disk.
    // While $site/failing exists, it does that once on the storage server's LUN 1, and fails.
    private const string DeclareFiles = """
        cat >$site/writer.sh <<'END'
        cd /srv/files
        add() {
          name=$(mktemp XXXXXXXX) && head -c 9000 /dev/urandom >$name && sync $name . && sha256sum $name >>/mnt/site/sums
        }
        unit=$(readlink /sys/dev/block/$(mountpoint -d .)/device)
        if [ -e /mnt/site/failing ] && [ ${unit##*:} = 1 ]; then add; exit 1; fi
        while sleep 0.5; do [ ! -e /mnt/site/writing ] || add; done
        END
        node apply --wait --timeout 5m -f - <<END
        roles:
          files:
            restarts: 1 in 15m
            failovers: 0 in 1h
            resources:
              disk: { type: disk, device: "iscsi://10.9.0.3/$san/1", chap-user: node, chap-secret-file: $site/san.secret,
                target: /srv/files, options: prjquota, start-timeout: 3m }
              writer: { type: process, depends-on: [disk], user: root, command: [sh, $site/writer.sh] }
        END
        declare_job files-backup 'run: backup, placement: { with: files }, paths: [/srv/files]'
        chown 12:34 /srv/files
        chmod 2750 /srv/files
        head -c 1M /dev/urandom >/srv/files/first
        (cd /srv/files; sha256sum first >$site/sums)
        node job run files-backup --wait --timeout 5m
        """;

    private const string Rows = "eventually sql 'select 1'; sql 'select id from rows order by id'";
    private const string CheckFiles = "cd /srv/files; sha256sum --quiet --check $site/sums; stat -c '%u:%g %a' .";

    private readonly VirtualMachine _machine = new() { CountsInstructions = true };

    public Task InitializeAsync() => _machine.InitializeAsync();

    public Task DisposeAsync() => _machine.DisposeAsync();

    [MachineFact]
    public Task The_appliance_stands_in_for_lost_storage_and_fails_back_with_every_write() =>
        _machine.RunAsync(
            async () =>
            {
                try
                {
                    await SharedDisk.PrepareAsync();
                    await LoseAndRecoverAsync();
                    await BackUpWhileStandingInAsync();
                    await FillTheApplianceAsync();
                    await LetTheOriginalReturnAsync();
                    await TakeAFailbackBackAsync();
                    await FailBackUnderWritesAsync();
                    await OfferACopyOfTheLostDiskAsync();
                }
                catch (Exception failure)
                {
                    throw new InvalidOperationException(await SiteAsync("show_logs"), failure);
                }
                finally
                {
                    await SiteAsync("remove_site");
                }
            },
            limit: TimeSpan.FromMinutes(90)
        );

    private static async Task LoseAndRecoverAsync()
    {
        await SiteAsync("create_site 64; declare_database");
        await SiteAsync($"sql \"insert into rows values ('backed-up')\"\n{DeclareFiles}\nback_up_database");
        await SiteAsync("sql \"insert into rows values ('after-the-snapshot')\"; touch /srv/files/late; sync");
        Assert.Contains("is still online", await SiteAsync("! recover storage --yes"), StringComparison.Ordinal);

        await SiteAsync("power_off storage; (cd $site; cksum db.img files.img >lost-sums; cp files.img stale.img)");
        await SiteAsync("recover storage --volumes db/data,files/disk --yes");

        Assert.Equal("backed-up\n", await SiteAsync(Rows));
        Assert.Equal("12:34 2750\n", await SiteAsync($"{CheckFiles}; test ! -e late"));
        await SiteAsync("sql \"insert into rows values ('on-the-appliance')\"");
        await SiteAsync("cd /srv/files; head -c 1M /dev/urandom >second; sha256sum second >>$site/sums");
    }

    private static async Task BackUpWhileStandingInAsync()
    {
        await SiteAsync(
            """
            node job run files-backup --wait --timeout 5m
            appliance recovery backup "$(basename $site/appliance/data/volumes/files-disk-*).lun"
            appliance job run "$(basename $site/appliance/data/volumes/db-data-*)-backup" --wait --timeout 5m
            """
        );

        using var snapshots = JsonDocument.Parse(await SiteAsync("node snapshots --json \"${vault[@]}\""));
        var chains = snapshots
            .RootElement.EnumerateArray()
            .CountBy(one => $"{one.GetProperty("hostname")} {one.GetProperty("paths")[0]}")
            .ToDictionary();
        Assert.Equal((2, 2), (chains["db-image /dev/disk/by-id/wwn-db"], chains["files-backup /srv/files"]));
        Assert.Single(chains.Keys, chain => chain.StartsWith("recovery-files-disk-", StringComparison.Ordinal));
        Assert.Matches("db-image .* paused", await SiteAsync("node job list"));
        await SiteAsync(
            """
            node restore latest --host db-image --target $site/saved.img "${vault[@]}"
            grep -q on-the-appliance $site/saved.img
            rm $site/saved.img
            node dump latest /srv/files/second --host files-backup "${vault[@]}" | cmp - /srv/files/second
            """
        );
    }

    // The journal is used once throughout, so that only the writes of other blocks need space.
    private static async Task FillTheApplianceAsync()
    {
        await SiteAsync(
            """
            node role stop db --wait --timeout 5m
            dd if=/dev/zero of=/srv/files/commits bs=1 count=400 oflag=sync status=none
            free=$(df -B 1 --output=avail $site/appliance/data | tail -n 1)
            fallocate -l $free $site/appliance/data/ballast
            cat /dev/zero >>$site/appliance/data/ballast || true
            if dd if=/dev/urandom of=/srv/files/large bs=1M count=4 conv=fsync; then exit 1; fi
            (cd /srv/files && touch $(seq 300) && sync .) || true
            appliance recovery list --json | grep overlay.full
            node role stop files --wait --timeout 5m
            rm $site/appliance/data/ballast
            for role in db files; do node role start $role --wait --timeout 5m; done
            touch /srv/files/after-the-full-disk
            """
        );

        Assert.Equal("12:34 2750\n", await SiteAsync(CheckFiles));
    }

    private static async Task LetTheOriginalReturnAsync()
    {
        await SiteAsync(
            """
            start_storage
            eventually dd if=$db_disk of=/dev/null count=1 iflag=direct
            for action in stop start; do
              for role in db files; do node role $action $role --wait --timeout 5m; done
            done
            """
        );

        Assert.Contains("outdated data", await SiteAsync("! node apply -f $site/db.yaml"), StringComparison.Ordinal);
        Assert.Equal("backed-up\non-the-appliance\n", await SiteAsync(Rows));
        await SiteAsync($"{CheckFiles}; cd $site; cksum db.img files.img | cmp - lost-sums");
    }

    private static async Task TakeAFailbackBackAsync()
    {
        var refusal = await SiteAsync("! recover failback --yes");
        Assert.Contains("add --overwrite", refusal, StringComparison.Ordinal);
        await SiteAsync("cd $site; cksum db.img files.img | cmp - lost-sums; wc -l <sums >before; touch failing");

        var result = await SiteAsync("! recover failback --volumes files/disk --overwrite --no-safety-copy --yes");

        Assert.Contains("Role files is online", result, StringComparison.Ordinal);
        await SiteAsync($"rm $site/failing; test $(wc -l <$site/sums) -gt $(<$site/before); {CheckFiles}");
    }

    private static async Task OfferACopyOfTheLostDiskAsync()
    {
        var refusal = await SiteAsync(
            """
            node role stop files --wait --timeout 5m
            echo "roles: { files: { failovers: 0 in 1h, restarts: 0 in 1h, resources: {
              disk: { type: disk, device: $site/stale.img, target: /srv/files } } } }" | node apply -f -
            node role start files --wait --timeout 5m || node role explain files
            """
        );
        Assert.Contains("may be outdated", refusal, StringComparison.Ordinal);

        await SiteAsync("node resource accept-data files disk --yes; eventually test -e /srv/files/late");
    }

    private static async Task FailBackUnderWritesAsync()
    {
        // The first run is killed when one mirror is in step, and the second resumes it.
        await SiteAsync(
            """
            touch $site/writing
            start_inserts during
            spawn operator bash -c ". $HOLDFAST_FOLDER/Recovery/site.sh; recover failback --overwrite --yes"
            eventually grep -q '^.4/' $site/operator.log || { cat $site/operator.log; exit 1; }
            power_off operator
            wc -l <$site/acknowledged >$site/before
            recover failback --overwrite --yes
            rm $site/writing
            power_off client
            """
        );

        Assert.Equal("", await SiteAsync("ls $site/appliance/data/volumes"));
        await SiteAsync("power_off appliance; test $(wc -l <$site/acknowledged) -gt $(<$site/before)");
        await SiteAsync(
            "for action in stop start; do for role in db files; do node role $action $role --wait --timeout 5m; done; done"
        );
        var rows = (await SiteAsync(Rows)).Split('\n');
        var acknowledged = await SiteAsync("cat $site/acknowledged; echo backed-up; echo on-the-appliance");
        Assert.Empty(acknowledged.Split('\n').Except(rows));
        Assert.DoesNotContain("after-the-snapshot", rows);
        Assert.Equal("12:34 2750\n", await SiteAsync($"{CheckFiles}; test $(wc -l <$site/sums) -gt 2"));
        Assert.DoesNotMatch("db-image .* paused", await SiteAsync("node job list"));
    }

    private static async Task<string> SiteAsync(string script)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $". \"$HOLDFAST_FOLDER/Recovery/site.sh\"\n{script}\n");
        await File.AppendAllTextAsync("/dev/console", $"{script.Split('\n')[0]}\n");
        return await SharedDisk.ShellAsync($"bash {file}");
    }
}
