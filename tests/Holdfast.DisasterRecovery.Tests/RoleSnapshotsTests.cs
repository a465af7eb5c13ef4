using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RoleSnapshotsTests
{
    private static readonly LayoutVolume[] Disks =
    [
        new("db", "data", "/dev/sdb", "/data"),
        new("db", "wal", "/dev/sdc", "/wal"),
    ];
    private static readonly Snapshot Run = At(1, "db/data", "db/wal");
    private static readonly Snapshot Data = At(2, "db/data");
    private static readonly Snapshot Wal = At(3, "db/wal");

    [Fact]
    public void A_role_is_recovered_from_one_run_although_one_disk_has_a_newer_snapshot()
    {
        var selected = Select([Run, Data], Disks);

        Assert.Equal([Run, Run], selected.Select(one => one.Snapshot));
        Assert.Contains("does not hold all disks of role db", Assert.Single(selected.SelectMany(one => one.Warnings)));
    }

    [Fact]
    public void Without_such_a_run_the_plan_says_that_the_times_are_mixed()
    {
        var selected = Select([Data, Wal], Disks);

        Assert.Equal([Data, Wal], selected.Select(one => one.Snapshot));
        Assert.Contains(
            "mixed times: db/data from 1970-01-01 02:00:00Z, db/wal from 1970-01-01 03:00:00Z",
            Assert.Single(selected.SelectMany(one => one.Warnings))
        );
    }

    [Fact]
    public void A_disk_that_is_kept_also_mixes_the_times() =>
        Assert.Contains("db/wal with its current data", Assert.Single(Assert.Single(Select([Run], Disks[0])).Warnings));

    private static List<SelectedSnapshot> Select(Snapshot[] snapshots, params LayoutVolume[] lost) =>
        [.. RoleSnapshots.Select(new(DateTimeOffset.UnixEpoch.AddDays(1)), snapshots, lost, Disks).Values];

    private static Snapshot At(int hour, params string[] volumes) =>
        new()
        {
            Id = $"{hour}",
            Time = DateTimeOffset.UnixEpoch.AddHours(hour),
            Tree = default,
            Facts = new() { Volumes = volumes },
        };
}
