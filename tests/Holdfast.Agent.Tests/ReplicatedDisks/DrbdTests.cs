using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class DrbdTests
{
    // As Debian's 6.1 kernel prints them.
    private const string Proc = """
        701: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   s-----
            ns:32815 nr:0 dw:596 dr:33075 al:3 bm:0 lo:0 pe:1 ua:0 ap:1 ep:1 wo:f oos:0
        702: cs:Unconfigured
        703: cs:SyncSource ro:Secondary/Secondary ds:UpToDate/Inconsistent C r--u--
            ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:32728
            [=>..................] sync'ed: 12.5% (32728/32728)K
            finish: 0:01:21 speed: 0 (0) K/sec
        """;

    [Fact]
    public void The_states_of_each_device_are_read()
    {
        Assert.Equal(
            new(DrbdLink.StandAlone, DrbdDisk.UpToDate, DrbdDisk.Unknown)
            {
                IsPrimary = true,
                IsSuspended = true,
                HasPendingIo = true,
            },
            ProcDrbd.Parse(Proc, 701)
        );
        Assert.Equal(DrbdDisk.Diskless, ProcDrbd.Parse(Proc, 702)!.Disk);
        Assert.Equal(
            new(DrbdLink.SyncSource, DrbdDisk.UpToDate, DrbdDisk.Inconsistent)
            {
                Percent = 12.5,
                IsResyncHeld = true,
                OutOfSyncBytes = (32 << 20) - DrbdLayout.MetadataBytes(32 << 20),
            },
            ProcDrbd.Parse(Proc, 703)
        );
        Assert.Null(ProcDrbd.Parse(Proc, 3));
    }

    [Theory]
    [InlineData(null, true, null, false, true)]
    [InlineData(null, false, null, false, false)]
    [InlineData("zfs_member", true, null, false, false)]
    [InlineData(null, true, "held", false, false)]
    [InlineData("ext4", false, null, true, true)]
    [InlineData("ext4", false, "mounted", true, false)]
    [InlineData(null, true, null, true, false)]
    public void Only_a_blank_device_is_overwritten(string? content, bool isBlank, string? user, bool adopt, bool suits)
    {
        var device = new DiskFacts("/dev/sdb", 100)
        {
            SectorBytes = 512,
            Content = content,
            IsBlank = isBlank,
            UsedBy = user,
        };

        var error = Record.Exception(() => ReplicaSetup.RequireSuitable(device, 100, adopt));

        Assert.Equal(suits ? null : "disk.unsuitable", ((HoldfastException?)error)?.Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, "/dev/drbd/holdfast/data")]
    [InlineData(false, "/dev/drbd/holdfast/data", "/dev/sdb")]
    [InlineData(false, "/dev/drbd/holdfast/data", "-")]
    public void A_hung_leash_outlives_the_kill_time_only_without_a_shared_disk(bool outlives, params string[] devices)
    {
        var (run, killTime) = (Directory.CreateTempSubdirectory(), TimingProfile.Wan.KillTime);
        try
        {
            RevokeList.Write(run.FullName, devices.Select(device => $"mount\t{device}\t/srv"));

            Assert.Equal(outlives, LeashBackstop.Patience(run.FullName, killTime) > killTime);
        }
        finally
        {
            run.Delete(recursive: true);
        }
    }

    [Fact]
    public void Frozen_writes_fail_after_their_processes_are_killed_and_before_a_reset()
    {
        var longestKill = TimingProfile.All.Max(profile => profile.KillTime);

        Assert.Equal(ReplicaIntent.Release, ReplicaRules.IntentAfterExpiry(longestKill));
        Assert.Equal(ReplicaIntent.Abandon, ReplicaRules.IntentAfterExpiry(WriteHazard.UnmountGrace / 2));
    }

    [Theory]
    [InlineData(DiskRecords.DevicePrefix + "data", 5, false)]
    [InlineData(DiskRecords.DevicePrefix + "data", 11, true)]
    [InlineData("/dev/sdb", 5, true)]
    public void The_leash_gives_the_agent_time_to_fail_frozen_writes(string device, int overdueSeconds, bool resets)
    {
        var unit = new MountUnit(new("files/disk", new("files", 1, default), device, "/srv", "ext4", "", ""))
        {
            Phase = UnitPhase.Ending,
        };

        Assert.Equal(resets, WriteHazard.CanWrite(unit, TimeSpan.FromSeconds(overdueSeconds)));
    }
}
