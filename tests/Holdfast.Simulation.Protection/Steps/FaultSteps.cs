using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>What goes wrong by itself. No fault lasts longer than <see cref="LongestDays"/>.</summary>
internal static class FaultSteps
{
    public const int LongestDays = 10;

    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("kill-job", 6, KillJob),
        new("vault-away", 2, Lasting("is away", (vault, until) => vault.AwayUntil = until)),
        new("listing-fails", 2, Lasting("cannot be listed", (vault, until) => vault.ListingFailsUntil = until)),
        new("listing-hangs", 2, Lasting("answers no listing", (vault, until) => vault.ListingHangsUntil = until)),
        new("damage-vault", 2, Damage),
        new("roll-back-vault", 2, RollBack),
        new("lose-snapshot", 3, LoseSnapshot),
        new("log-gap", 2, (site, _) =>
            new("the spool loses a log segment", () => site.World.Database.Spooled = ++site.World.Database.Segment)
        ),
        new("replace-source", 2, ReplaceSource),
        new("unreadable-files", 2, UnreadableFiles),
        new("encrypt-source", 2, Encrypt),
        new("wrong-clock", 3, WrongClock),
        new("clock-gap", 3, ClockGap),
        new("second-cluster", 3, SecondCluster),
    ];

    private static Func<Site, Random, PlannedStep?> Lasting(string fault, Action<MemoryVault, DateTimeOffset> begin) =>
        (site, random) =>
        {
            var (vault, days) = (random.PickVault(site), random.Next(1, LongestDays));
            return new($"vault {vault.Name} {fault} for {days} days", () => begin(vault, site.World.Now.AddDays(days)));
        };

    private static PlannedStep? KillJob(Site site, Random random) =>
        random.Pick(site.Cluster.Jobs) is { } job
            ? new($"the next run of job {job.Name} is killed", () => site.Runner.Kills[job.Name] = random)
            : null;

    private static PlannedStep? Damage(Site site, Random random)
    {
        var vault = random.PickVault(site);
        if (random.Pick(vault.Files)?.Backup.Source is not { } source)
            return null;
        var since = site.World.Now.AddDays(-random.Next(1, 30));
        var isUnreadable = random.OneIn(2);
        var fault = isUnreadable ? "cannot read" : "loses";
        return new($"vault {vault.Name} {fault} data of the backups of {source} since {Calendar.Describe(since)}", () =>
            vault.Change(file =>
                file.Backup.Source == source && file.Written > since && !file.Backup.IsLog
                    ? file with
                    {
                        HasHiddenDamage = true,
                        IsUnreadable = isUnreadable,
                    }
                    : file
            )
        );
    }

    private static PlannedStep RollBack(Site site, Random random)
    {
        var (vault, days) = (random.PickVault(site), random.Next(1, 20));
        return new($"vault {vault.Name} is rolled back by {days} days", () =>
            vault.Lose(file => file.Written > site.World.Now.AddDays(-days))
        );
    }

    private static PlannedStep? LoseSnapshot(Site site, Random random)
    {
        var vault = random.PickVault(site);
        return random.Pick(random.OneIn(2) ? vault.Files : vault.Files.TakeLast(4))?.Backup is { } lost
            ? new($"vault {vault.Name} loses {lost}", () => vault.Lose(file => file.Backup.Id == lost.Id))
            : null;
    }

    private static PlannedStep ReplaceSource(Site site, Random random)
    {
        var source = random.OneIn(2) ? site.World.Database : site.World.Disks;
        return new($"{source} is replaced by new data", () =>
        {
            source.Generation++;
            source.Spooled = source.Segment = 1;
            site.Monitoring.NoteChange();
        });
    }

    private static PlannedStep UnreadableFiles(Site site, Random random)
    {
        var (source, days) = (
            random.Pick(site.World.Sources.Where(one => !one.IsDatabase))!,
            random.Next(1, LongestDays)
        );
        if (source.Kind == SourceKind.Directory && random.OneIn(2))
            return new($"a disk below {source} is not mounted for {days} days", () =>
                source.UnmountedUntil = site.World.Now.AddDays(days)
            );
        return new($"some files of {source} are unreadable for {days} days", () =>
            source.UnreadableUntil = site.World.Now.AddDays(days)
        );
    }

    private static PlannedStep? Encrypt(Site site, Random random) =>
        random.Pick(site.World.Sources.Where(one => one is { IsDatabase: false, IsEncrypted: false })) is { } source
            ? new($"the files of {source} are encrypted", () => source.IsEncrypted = true)
            : null;

    private static PlannedStep WrongClock(Site site, Random random)
    {
        var error = TimeSpan.FromDays(random.Next(-30, LongestDays)) + TimeSpan.FromMinutes(10);
        return new($"the clock is wrong by {error.Days} days during the next night's backups", () =>
            site.World.ClockError = error
        );
    }

    private static PlannedStep ClockGap(Site site, Random random)
    {
        var days = random.Next(2, LongestDays);
        return new($"the node returns with its clock {days} days later", () =>
            site.World.DownUntil = site.World.Now.AddDays(days)
        );
    }

    private static PlannedStep? SecondCluster(Site site, Random random)
    {
        if (random.Pick(site.Cluster.Jobs.Where(job => job.IsBackup)) is not { } job)
            return null;
        return new($"a second cluster with the same job {job.Name} backs up to its vault", BackUp);

        void BackUp()
        {
            for (var count = 0; count < 3; count++)
            {
                site.World.Now += TimeSpan.FromSeconds(1);
                var backup = new Backup(site.World.NewSnapshotId(), site.World.SourceIn(job.Item)!, site.World.Now)
                {
                    IsOfOtherCluster = true,
                };
                site.Writer.Save(
                    site.World.Locations[job.Location],
                    backup,
                    job.Options.SnapshotHost()!,
                    site.Prunes.Assign(site.Cluster.View, job)
                );
            }
        }
    }
}
