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
    private const string DeclareFiles = """
        cat >$site/writer.sh <<'END'
        cd /srv/files
        while sleep 0.5; do
          [ -e /mnt/site/writing ] || continue
          name=$(mktemp XXXXXXXX) && head -c 9000 /dev/urandom >$name && sync $name . && sha256sum $name >>/mnt/site/sums
        done
        END
        node apply --wait --timeout 5m -f - <<END
        roles:
          files:
            resources:
              disk: { type: disk, device: "iscsi://10.9.0.3/$san/1", chap-user: node, chap-secret-file: $site/san.secret,
                target: /srv/files, start-timeout: 3m }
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
                    await LetTheOriginalReturnAsync();
                    await FailBackUnderWritesAsync();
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

        await SiteAsync("power_off storage; (cd $site; cksum db.img files.img >lost-sums)");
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
            appliance job run "$(basename $site/appliance/data/volumes/db-data-*)-backup" --wait --timeout 5m
            """
        );

        using var snapshots = JsonDocument.Parse(await SiteAsync("node snapshots --json \"${vault[@]}\""));
        var chains = snapshots
            .RootElement.EnumerateArray()
            .CountBy(one => $"{one.GetProperty("hostname")} {one.GetProperty("paths")[0]}")
            .ToDictionary();
        Assert.Equal((2, 2), (chains["db-image /dev/disk/by-id/wwn-db"], chains["files-backup /srv/files"]));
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

    private static async Task FailBackUnderWritesAsync()
    {
        var refusal = await SiteAsync("! recover failback --yes");
        Assert.Contains("add --overwrite", refusal, StringComparison.Ordinal);
        await SiteAsync("cd $site; cksum db.img files.img | cmp - lost-sums");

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
