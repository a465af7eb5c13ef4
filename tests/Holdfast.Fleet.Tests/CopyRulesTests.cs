using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;

namespace Holdfast.Fleet.Tests;

/// <summary>Off-site vaults that a policy lists under <c>copies</c>, and suspect changes.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class CopyRulesTests : OffsiteTest
{
    [Fact]
    public async Task A_copy_expires_by_its_own_rules_and_does_not_fetch_again_what_they_removed()
    {
        await PutJobsAsync(WithRules(await DeclareDirectoryAsync(), daily: 1));
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 3);

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);
        await Admin.CallAsync(FleetApi.Copy.At("pc"), default);
        await Server.Maintenance.CopyAsync(default);

        Assert.Equal(snapshots[^1..], await CopiedAsync());
        Assert.Equal(3, (await SnapshotsAsync()).Length);
    }

    [Fact]
    public async Task Copies_that_vanish_are_copied_again_and_reported()
    {
        await PutJobsAsync(WithRules(await DeclareDirectoryAsync(), daily: 7));
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 2);
        Assert.Empty(await RepairsAsync());
        Array.ForEach(Directory.GetFiles(Folder[$"{Copies}/snapshots"]), File.Delete);

        await Admin.CallAsync(FleetApi.Copy.At("pc"), default);
        await Server.Maintenance.CopyAsync(default);

        Assert.Equal(snapshots, await CopiedAsync());
        Assert.Contains("removed outside Holdfast", Assert.Single(await RepairsAsync()));

        async Task<IReadOnlyList<string>> RepairsAsync() =>
            (await Admin.CallAsync(FleetApi.GetMachine.At("pc"), default)).Vault!.Repairs;
    }

    [Fact]
    public async Task A_copy_waits_for_its_window()
    {
        var (opens, closes) = (Now.AddHours(6).UtcDateTime, Now.AddHours(18).UtcDateTime);
        await PutJobsAsync(WithRules(await DeclareDirectoryAsync(), daily: 1, $"{opens:HH:mm}-{closes:HH:mm}"));
        var machine = await EnrollAsync();
        var snapshot = await machine.BackUpAsync("data");

        Advance(days: 0.01);
        await Server.Maintenance.CopyAsync(default);
        Assert.False(Directory.Exists(Folder[Copies]));

        Advance(days: 0.5);
        await Server.Maintenance.CopyAsync(default);
        Assert.Equal([snapshot], await CopiedAsync());

        // The daily check is followed by a copy, which waits too.
        Advance(days: 0.5);
        await machine.BackUpAsync("later");
        await Admin.CallAsync(FleetApi.Check.At("pc"), default);
        await Server.Maintenance.CopyAsync(default);
        await Server.Maintenance.CopyAsync(default);
        Assert.Equal([snapshot], await CopiedAsync());
    }

    [Theory]
    [InlineData(true, "base0 log0")]
    [InlineData(false, "base0")]
    public void Only_a_copy_with_rules_expires_the_log_before_its_oldest_base_backup(bool hasRules, string expired)
    {
        var job = Job("every 1d", ("daily", "1")) with { Kind = "database", Copies = [new("/far", "/password")] };
        var record = new MachineRecord("id", new(), [], [], new());
        Arrival[] stamps = [Base(0), Log(0), Base(1), Log(1)];
        var scheduled = ScheduledJob.Read(hasRules ? WithRules(job, daily: 1) : job);

        var plan = new OffsitePlan([scheduled], record, job.Copies[0], TimeSpan.Zero, Now.AddDays(9));

        Assert.Equal(expired, string.Join(' ', plan.Expired(stamps, new HashSet<string>()).Order()));

        Arrival Base(int day) =>
            new($"base{day}", Now.AddDays(day), new("", job.Name, Now.AddDays(day), false), FleetRunState.Completed);

        Arrival Log(int day) => new($"log{day}", Now.AddDays(day + 0.5));
    }

    [Fact]
    public async Task The_backup_before_an_encryption_stays_in_both_vaults_until_the_change_is_accepted()
    {
        var job = await DeclareDirectoryAsync();
        await PutJobsAsync(job with { Retention = Job("every 1d", ("daily", "1")).Retention });
        var machine = await EnrollAsync();
        var good = await BackUpAsync(changed: 100, packed: 300);
        await BackUpAsync(changed: 100, packed: 1000);
        var newest = await BackUpAsync(changed: 1, packed: 1000);
        await PruneAndCopyAsync();

        Assert.Equal([good, newest], await CopiedAsync());
        await using (var vault = await OpenAsync(Copies))
        {
            var copies = await Vault.Snapshots.SnapshotFiles.ListAsync(vault, null, default);
            Assert.Equal([null, good[..8]], copies.Select(copy => copy.Facts.Suspicion?.LastGood));
        }

        Assert.Contains(good[..8], Assert.Single((await StatusAsync()).Errors));
        Assert.Equal(1, (await Admin.CallAsync(FleetApi.GetMachine.At("pc"), default)).KeptBySuspicion);
        using var refused = await machine.Http.GetAsync("/v1/latest");
        Assert.Equal(System.Net.HttpStatusCode.Conflict, refused.StatusCode);
        Assert.Matches($"{newest[..8]} .* suspect.* {good[..8]}", await refused.Content.ReadAsStringAsync());

        await Admin.CallAsync(FleetApi.AcceptChange.At("pc"), default);
        Assert.Equal($"snapshot {newest}\n", await machine.Http.GetStringAsync("/v1/latest"));
        await PruneAndCopyAsync();
        Assert.Equal([newest], await SnapshotsAsync());
        Assert.Equal([newest], await CopiedAsync());

        async Task PruneAndCopyAsync()
        {
            await Server.Maintenance.CopyAsync(default);
            await PruneAsync();
            await Server.Maintenance.CopyAsync(default);
        }

        async Task<string> BackUpAsync(int changed, int packed)
        {
            var run = await machine.StartRunAsync();
            var snapshot = await machine.UploadSnapshotAsync($"{Now}");
            var figures =
                $""","total_files_processed":100,"total_bytes_processed":100000,"files_changed":{changed},"""
                + $"\"files_unmodified\":{100 - changed},\"data_blobs\":{changed},\"data_added\":{changed * 1000},"
                + $"\"data_added_packed\":{changed * packed}}}";
            await machine.ReportAsync(run, 0, TestMachine.Summary(snapshot)[..^1] + figures);
            Advance(days: 1);
            return snapshot;
        }
    }

    private static FleetJob WithRules(FleetJob job, int daily, string? window = null) =>
        job with
        {
            CopyRules =
            [
                new(
                    job.Copies![0].Location,
                    new()
                    {
                        Keep = ImmutableSortedDictionary<string, string>.Empty.Add("daily", $"{daily}"),
                        Delay = "0s",
                    },
                    window is null
                        ? []
                        : new Dictionary<string, PropertyValue> { ["window"] = PropertyValue.Of([window]) }
                ),
            ],
        };
}
