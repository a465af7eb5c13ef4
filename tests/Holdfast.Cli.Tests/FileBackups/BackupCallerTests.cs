using System.Security.Cryptography;
using Holdfast.Cli.Tests.Fleet;
using Holdfast.Protection.Tests.Machines;

namespace Holdfast.Cli.Tests.FileBackups;

/// <summary>The command, the job and the fleet client back up files in the same way.</summary>
[Tier(Tier.Integration), Area(Area.Backup), Slow]
public sealed class BackupCallerTests(FleetSite site, WorkerFolder folder)
    : IClassFixture<FleetSite>,
        IClassFixture<WorkerFolder>
{
    // Makes $0 the root of a machine that borrows this one's directories, and on which root cannot read every file.
    private const string EnterMachine = """
        cd "$0"
        mkdir etc run var
        cp /etc/passwd /etc/group etc
        mount -t tmpfs tmpfs run
        for path in /*; do
          if [ -e ".$path" ]; then continue; fi
          if [ -L "$path" ]; then cp -P "$path" .
          elif [ -d "$path" ]; then mkdir ".$path"; mount --bind "$path" ".$path"; fi
        done
        for file in "$1" "$2"; do # The program and its assembly may be below /var, which is empty here.
          if [ -f "$file" ] && [ ! -e ".$file" ]; then mount --mkdir --bind "${file%/*}" ".${file%/*}"; fi
        done
        exec chroot . setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all "$@"
        """;

    public static TheoryData<string> Callers => ["command", "job", "fleet"];

    [RootTheory, InlineData("command", "live"), InlineData("job", "crash"), InlineData("fleet", "crash")]
    public async Task Only_the_command_reads_btrfs_live_and_each_records_its_version(string name, string consistency)
    {
        using var volume = LoopVolume.Btrfs();
        using var caller = Create(name);
        File.WriteAllText($"{volume.Mount}/file", "data");

        var report = await caller.BackUpAsync(new(volume.Mount));

        Assert.False(report.IsAlarming, report.Result);
        var snapshot = Assert.Single(await caller.SnapshotsAsync());
        Assert.Equal(consistency, snapshot.GetProperty("consistency").GetString());
        Assert.StartsWith("holdfast ", snapshot.GetProperty("programVersion").GetString());
        Assert.Equal([$"{volume.Mount}/file"], Directory.GetFileSystemEntries(volume.Mount));
    }

    [Theory, InlineData("job"), InlineData("fleet")]
    public async Task A_scheduled_backup_that_was_killed_resumes_from_its_checkpoint(string name)
    {
        using var caller = Create(name);
        File.WriteAllBytes($"{caller.Data}/file", RandomNumberGenerator.GetBytes(300 << 20));
        await caller.BackUpAsync(new(caller.Data) { IsKilledAtCheckpoint = true });
        Assert.Empty(await caller.SnapshotsAsync());
        var saved = caller.SavedBytes();

        var report = await caller.BackUpAsync(new(caller.Data));

        Assert.False(report.IsAlarming, report.Result);
        Assert.InRange(saved, 1, (300 << 20) - 1);
        Assert.Equal((300 << 20) - saved, report.BytesRead);
        Assert.Equal(300 << 20, Assert.Single(await caller.SnapshotsAsync()).GetProperty("usedBytes").GetInt64());
    }

    [Theory, MemberData(nameof(Callers))]
    public async Task A_failed_post_command_is_reported_and_the_snapshot_is_kept(string name)
    {
        using var caller = Create(name);

        var report = await caller.BackUpAsync(new(caller.Data, ("post-command", "echo $HOLDFAST_RESULT-down; false")));

        Assert.True(report.IsAlarming, report.Result);
        Assert.Contains("ok-down", report.Result);
        Assert.Single(await caller.SnapshotsAsync());
    }

    [Theory, MemberData(nameof(Callers))]
    public async Task A_failed_post_command_is_reported_after_an_interruption_too(string name)
    {
        using var caller = Create(name);
        var pre = ("pre-command", "touch started; exec sleep 600");
        BackupOrder order = new(caller.Data, pre, ("post-command", "echo $HOLDFAST_RESULT-down; false"));

        var report = await caller.BackUpAsync(order with { Meanwhile = StopAsync });

        Assert.True(report.IsAlarming, report.Result);
        Assert.Contains("failed-down", report.Result);

        async Task StopAsync(TestProcess process)
        {
            await Wait.UntilAsync(() => File.Exists(caller.Temp["started"]) || process.HasExited);
            await process.StopAsync();
        }
    }

    [RootTheory, MemberData(nameof(Callers))]
    public async Task A_machine_backup_names_an_unreadable_file_by_its_own_path(string name)
    {
        using var root = LoopVolume.Ext4();
        using var caller = Create(name);
        File.WriteAllText($"{root.Mount}/unreadable", "data");
        File.SetUnixFileMode($"{root.Mount}/unreadable", UnixFileMode.None);
        var order = new BackupOrder(null)
        {
            Excludes = [.. Directory.GetDirectories("/").Where(path => path != "/etc")],
            Wrapper = ["unshare", "--mount", "sh", "-ec", EnterMachine, root.Mount],
        };

        var report = await caller.BackUpAsync(order);

        Assert.True(report.IsAlarming, report.Result);
        Assert.Matches("""(?m)(^|[ "])/unreadable""", $"{report.Log}\n{report.Result}");
        Assert.True(Assert.Single(await caller.SnapshotsAsync()).GetProperty("incomplete").GetBoolean());
    }

    private BackupCaller Create(string name)
    {
        var caller = new BackupCaller(name, site, folder);
        File.WriteAllText($"{caller.Data}/file", "data");
        return caller;
    }
}
